package io.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
  @Test
  void oneAddressLeavesConnectionsForOthers() {
    ConnectionLimit limit = new ConnectionLimit(4);
    assertThat(Stream.of("a", "a", "a", "a", "b", "c").map(limit::tryOpen))
        .containsExactly(true, true, true, false, true, false);
    limit.closed("a");
    assertThat(limit.tryOpen("c")).isTrue();
  }

  @Test
  void aNamespaceLeavesHalfOfTheConnections() {
    ConnectionLimit limit = new ConnectionLimit(4);
    ConnectionLimit share = limit.share();

    assertThat(Stream.of("a", "b", "c").map(share::tryOpen)).containsExactly(true, true, false);
    assertThat(Stream.of("a", "b", "c").map(limit::tryOpen)).containsExactly(true, true, false);
    assertThat(limit.share().tryOpen("d")).isFalse();
    share.closed("a");
    assertThat(limit.tryOpen("c")).isTrue();
  }
}
