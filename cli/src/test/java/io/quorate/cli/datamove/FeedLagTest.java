package io.quorate.cli.datamove;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.datamove.FeedLag.Lag;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeedLagTest {
  @Test
  void theLagIsKnownOnlyWhileEveryNamespaceIsFollowed() {
    FeedLag lag = new FeedLag();
    assertThat(lag.worst().revisions()).isInfinite();
    lag.expect(List.of("default", "shop"));
    try (FeedLag.Feed first = lag.open("default", line -> {})) {
      first.onFollowing(10, 0);
      assertThat(lag.worst()).isEqualTo(Lag.unknown("shop: the feed does not run"));
      try (FeedLag.Feed shop = lag.open("shop", line -> {})) {
        assertThat(lag.worst().revisions()).isInfinite();
        shop.onFollowing(7, 3);
        assertThat(lag.worst()).isEqualTo(new Lag(3, ""));
        shop.onLagUnknown("stalled");
        assertThat(lag.worst()).isEqualTo(Lag.unknown("shop: stalled"));
        shop.onFollowing(10, 0);
      }
      assertThat(lag.worst().revisions()).as("a failed feed").isInfinite();
      lag.expect(List.of("default"));
      assertThat(lag.worst()).isEqualTo(new Lag(0, ""));
    }
  }
}
