package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.Response;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Requests that arrive while others are in progress: they either start in parallel, or wait and
 * share an entry or a round.
 */
class SharedRoundsTest {
  private static final long MILLISECOND = 1_000_000;

  @TempDir
  Path directory;

  @Test
  void requestsAreBatchedWhileManyAreInFlight() {
    try (LoneRegion region = new LoneRegion(directory)) {
      for (int i = 0; i < 23; i++) {
        region.put("key " + i);
      }
      // Three parallel entries are the limit.
      assertThat(region.log.proposed()).containsExactly(1, 1, 1);
      region.log.commit();
      assertThat(region.log.proposed()).containsExactly(1, 1, 1, 20);
      region.put("later");
      region.log.commit();
      region.log.commit();
      region.put("later still");
      assertThat(region.log.proposed()).containsExactly(1, 1, 1, 20);
      region.log.commit();
      assertThat(region.log.proposed()).containsExactly(1, 1, 1, 20, 2);
      region.log.commit();
      assertThat(region.responses).hasSize(25).allMatch(Response::hasPut);
    }
  }

  @Test
  void recentlyServedClientIsAwaited() {
    try (LoneRegion region = new LoneRegion(directory)) {
      putAll(region, 20);
      region.nanos += MILLISECOND;
      for (int i = 0; i < 3; i++) {
        region.log.commit();
      }
      // 17 commands are in progress. The three clients with a response send again and wait.
      putAll(region, 3);
      assertThat(region.log.proposed()).containsExactly(1, 1, 1, 17);
      region.nanos += MILLISECOND;
      region.log.commit();
      assertThat(region.log.proposed()).containsExactly(1, 1, 1, 17);
      putAll(region, 15);
      assertThat(region.log.proposed()).containsExactly(1, 1, 1, 17, 18);
    }
  }

  @Test
  void waitNeverExceedsTheDurationOfAnEntry() {
    try (LoneRegion region = new LoneRegion(directory)) {
      putAll(region, 20);
      for (int i = 0; i < 3; i++) {
        region.log.commit();
      }
      region.nanos += MILLISECOND;
      region.log.commit();
      putAll(region, 5);
      assertThat(region.log.proposed()).containsExactly(1, 1, 1, 17);
      region.nanos += MILLISECOND;
      region.alarms.forEach(Runnable::run);
      assertThat(region.log.proposed()).containsExactly(1, 1, 1, 17, 5);
    }
  }

  private static void putAll(LoneRegion region, int count) {
    for (int i = 0; i < count; i++) {
      region.put("key " + i);
    }
  }

  @Test
  void aRoundOfReadsBesideAnotherIsForAsMany() {
    try (LoneRegion region = new LoneRegion(directory)) {
      region.get("a");
      region.get("b");
      region.get("c");
      assertThat(region.log.waiting()).isEqualTo(2);
      region.log.endBarrier();
      assertThat(region.responses).hasSize(1);
      // The third round starts now, in parallel with the second.
      assertThat(region.log.waiting()).isEqualTo(2);
      region.log.endBarrier();
      region.log.endBarrier();
      assertThat(region.responses).hasSize(3);
    }
  }
}
