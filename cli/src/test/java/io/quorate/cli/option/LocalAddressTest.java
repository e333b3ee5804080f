package io.quorate.cli.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class LocalAddressTest {
  @Test
  void aPortForMetricsIsNotTakenForAPlacementDriver() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    HttpServer metrics = HttpServer.create(new InetSocketAddress(loopback, 0), 0);
    metrics.start();
    try (ServerSocket clients = new ServerSocket(0, 0, loopback)) {
      String server = "127.0.0.1:" + clients.getLocalPort();

      assertThat(LocalAddress.find("127.0.0.1:" + metrics.getAddress().getPort(), server))
          .isEqualTo(server);
    } finally {
      metrics.stop(0);
    }
  }

  @Test
  void aServerIsUsedOnlyIfNoPlacementDriverListens() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket first = new ServerSocket(0, 0, loopback);
        ServerSocket second = new ServerSocket(0, 0, loopback);
        Socket reserved = new Socket()) {
      reserved.bind(new InetSocketAddress(loopback, 0));
      String pd = "127.0.0.1:" + first.getLocalPort();
      String server = "127.0.0.1:" + second.getLocalPort();
      String closed = "127.0.0.1:" + reserved.getLocalPort();

      assertThat(LocalAddress.find(pd, server)).isEqualTo(pd);
      assertThat(LocalAddress.find(closed, server)).isEqualTo(closed + "," + server);
      assertThat(Failure.of(catchThrowable(() -> LocalAddress.find(closed, closed))))
          .isEqualTo(new Failure(
              "no cluster runs on " + closed
                  + ": start one with 'quorate dev', or name another with --pd or QUORATE_PD",
              ExitCode.UNAVAILABLE));
    }
  }
}
