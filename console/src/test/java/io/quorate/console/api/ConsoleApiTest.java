package io.quorate.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.client.ClientConfig;
import io.quorate.console.access.ClientHost;
import io.quorate.console.access.SessionTokens;
import io.quorate.console.http.ApiRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What is answered without the cluster: its place is taken by a socket that never responds. */
class ConsoleApiTest {
  private final ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ClientHost clients =
      new ClientHost(ClientConfig.of("127.0.0.1:" + silent.getLocalPort()), System::nanoTime);
  private final SessionTokens tokens = new SessionTokens(Duration.ofHours(1), System::nanoTime);

  ConsoleApiTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    clients.close();
    silent.close();
  }

  private int status(boolean demanding, String method, String path, String authorization) {
    return new ConsoleApi(clients, tokens, demanding)
        .handle(new ApiRequest(
            method, path, Map.of(), JsonNodeFactory.instance.objectNode(), authorization))
        .status();
  }

  @Test
  void publicConsoleServesOnlyUsers() {
    assertThat(status(true, "GET", "/overview", "")).isEqualTo(401);
    assertThat(status(true, "GET", "/keys", "")).isEqualTo(401);
    assertThat(status(true, "POST", "/key/put", "")).isEqualTo(401);
  }

  /** Without this check a request with an expired session would be made as nobody. */
  @Test
  void invalidSessionIsNeverIgnored() {
    assertThat(status(false, "GET", "/overview", "Bearer forged")).isEqualTo(401);
    assertThat(status(false, "GET", "/overview", "Basic cm9vdDpy")).isEqualTo(401);
  }

  @Test
  void unknownPathsAndMethodsAreNotFound() {
    assertThat(status(false, "GET", "/nothing", "")).isEqualTo(404);
    assertThat(status(false, "GET", "", "")).isEqualTo(404);
    assertThat(status(false, "GET", "/key/put", "")).isEqualTo(404);
    assertThat(status(false, "GET", "/regions/1/2", "")).isEqualTo(404);
  }

  @Test
  void badParametersAreReportedBeforeAnyRequest() {
    assertThat(status(false, "GET", "/key", "")).isEqualTo(400);
    assertThat(status(false, "GET", "/regions/seven", "")).isEqualTo(400);
    assertThat(status(false, "POST", "/leases/xyz/revoke", "")).isEqualTo(400);
  }
}
