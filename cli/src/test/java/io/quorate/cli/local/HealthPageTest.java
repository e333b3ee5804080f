package io.quorate.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthPageTest {
  @ParameterizedTest
  @CsvSource({"200,'',''", "200,degraded,degraded", "503,no leader,no leader", "503,'',unhealthy"})
  void theReasonIsReadWithAnyStatus(int status, String reason, String expected) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/health", exchange -> {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(("{\"reason\":\"" + reason + "\"}").getBytes(UTF_8));
      exchange.close();
    });
    server.start();
    try {
      assertThat(
              HealthPage.problem("127.0.0.1:" + server.getAddress().getPort(), "exclude=NOSPACE"))
          .isEqualTo(expected);
    } finally {
      server.stop(0);
    }
  }
}
