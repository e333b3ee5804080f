package io.quorate.soak.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that only the entry of the server's side is returned. The listing contains both sides of a
 * connection.
 */
class TcpConnectionTest {
  @Test
  void readsConnectionsOfServers() {
    String listing = """
        0      0               127.0.0.1:25001        127.0.0.1:44566
        0      12              127.0.0.1:44566        127.0.0.1:25001
        0      0      [::ffff:127.0.0.1]:25012 [::ffff:127.0.0.1]:51000
        0      0               127.0.0.1:22           127.0.0.1:51002
        """;
    assertThat(TcpConnection.parse(listing, List.of(25001, 25012)))
        .containsExactly(new TcpConnection(25001, 44566), new TcpConnection(25012, 51000));
  }

  @Test
  void dropsBothDirections() {
    assertThat(new TcpConnection(25001, 44566).elements())
        .isEqualTo("{ 25001 . 44566, 44566 . 25001 }");
  }
}
