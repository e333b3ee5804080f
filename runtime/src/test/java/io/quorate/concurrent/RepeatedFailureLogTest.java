package io.quorate.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepeatedFailureLogTest {
  private final List<String> lines = new ArrayList<>();
  private long now = Long.MAX_VALUE - 1; // the clock may overflow
  private final RepeatedFailureLog log = new RepeatedFailureLog(
      "scan failed",
      (line, failure) -> lines.add(failure == null ? line : line + " with its stack trace"),
      () -> now);

  private static RuntimeException broken(String message) {
    return new IllegalStateException(message);
  }

  private void pass(Duration time) {
    now += time.toNanos();
  }

  @Test
  void aRepeatedFailureIsLoggedWithGrowingPauses() {
    for (int i = 0; i < 80; i++) {
      log.failed(broken("attempt " + i));
      pass(Duration.ofMillis(100));
    }
    assertThat(lines)
        .containsExactly(
            "scan failed with its stack trace",
            "scan failed: repeated=10 cause=java.lang.IllegalStateException: attempt 10",
            "scan failed: repeated=20 cause=java.lang.IllegalStateException: attempt 30",
            "scan failed: repeated=40 cause=java.lang.IllegalStateException: attempt 70");
  }

  @Test
  void anotherFailureIsLoggedAtOnce() {
    log.failed(broken("disk"));
    log.failed(new IllegalArgumentException("disk"));
    log.failed(broken("disk"));
    assertThat(lines).hasSize(3).allSatisfy(line -> assertThat(line).endsWith("stack trace"));
  }

  @Test
  void aFailureThatReturnsAfterAMinuteIsNew() {
    for (int i = 0; i < 3; i++) {
      log.failed(broken("disk"));
      pass(Duration.ofMinutes(1));
    }
    assertThat(lines).hasSize(3).allSatisfy(line -> assertThat(line).endsWith("stack trace"));
  }

  @Test
  void pausesAreBounded() {
    for (int i = 0; i < 3600; i++) {
      log.failed(broken("disk"));
      pass(Duration.ofSeconds(1));
    }
    assertThat(lines).hasSizeBetween(12, 16);
  }

  @Test
  void aProposalThatFailsAtEachTickTakesFewLines() {
    for (int tick = 0; tick < 100; tick++) {
      log.failed("tick=" + tick);
      pass(Duration.ofMillis(50));
    }
    assertThat(lines)
        .containsExactly(
            "scan failed: tick=0",
            "scan failed: repeated=20 tick=20",
            "scan failed: repeated=40 tick=60");
  }
}
