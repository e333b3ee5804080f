package io.quorate.datamove.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.datamove.transfer.ProgressListener;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorstLagTest {
  private final WorstLag lag = new WorstLag();

  private String report(String... namespaces) {
    StringBuilder reports = new StringBuilder();
    lag.report(List.of(namespaces), new ProgressListener() {
      @Override
      public void onFollowing(long revision, long behind) {
        reports.append(revision).append('+').append(behind);
      }

      @Override
      public void onLagUnknown(String reason) {
        reports.append(reason);
      }
    });
    return reports.toString();
  }

  @Test
  void theLagIsKnownOnlyWhileEveryNamespaceIsFollowed() {
    assertThat(report()).isEqualTo("no namespace is copied");
    try (WorstLag.Feed first = lag.open("default", new ProgressListener() {})) {
      first.onFollowing(10, 0);
      try (WorstLag.Feed shop = lag.open("shop", new ProgressListener() {})) {
        assertThat(report("default", "shop")).isEqualTo("shop: the feed is starting");
        shop.onFollowing(7, 3);
        assertThat(report("default", "shop")).isEqualTo("7+3");
        shop.onLagUnknown("stalled");
        assertThat(report("default", "shop")).isEqualTo("shop: stalled");
        shop.onFollowing(10, 0);
      }
      assertThat(report("default", "shop")).isEqualTo("shop: it is not copied");
      assertThat(report("default")).isEqualTo("10+0");
    }
  }
}
