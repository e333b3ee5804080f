package io.quorate.gateway.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamProgressTest {
  private static final String WATCH = "watch";

  private final StreamProgress<String> progress = new StreamProgress<>();
  private final List<Long> notified = new ArrayList<>();

  @Test
  void laggingWatchRespondsToTheFirstAndTheLastOfTooManyRequests() {
    reach(1);
    for (long revision = 100; revision <= 200; revision++) {
      progress.request(revision);
      advance();
    }
    assertThat(notified).isEmpty();

    reach(100);
    assertThat(notified).containsExactly(100L);

    reach(200);
    assertThat(notified).hasSize(16).isSorted().endsWith(200L);
  }

  private void reach(long revision) {
    progress.reached(WATCH, revision);
    advance();
  }

  private void advance() {
    progress.advance(watch -> {}, notified::add);
  }
}
