package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.Response;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteThrottleTest {
  private static final int MIB = 1 << 20;
  private static final long SECOND = 1_000_000_000;

  private final WriteThrottle throttle = new WriteThrottle();

  private void writeFreely(int mibPerSecond) {
    for (int second = 0; second < 40; second++) {
      assertThat(throttle.reserve(mibPerSecond * MIB, 0)).isZero();
      throttle.update(0, 1, 0);
    }
  }

  @Test
  void theLimitFallsWithTheBacklogAndEndsWithIt() {
    writeFreely(100);
    throttle.update(0.25, 1, 0);
    double first = throttle.rate();
    assertThat(first).isBetween(50.0 * MIB, 75.0 * MIB);
    throttle.update(0.75, 1, 0);
    assertThat(throttle.rate()).isBetween(first / 3.01, first / 2.99);
    throttle.update(1, 1, 0);
    assertThat(throttle.rate()).isPositive();
    throttle.update(0, 1, 0);
    assertThat(throttle.reserve(Integer.MAX_VALUE, 0)).isZero();
  }

  @Test
  void writesWaitInTheirOrderForALimitedTime() {
    throttle.update(0.5, 1, 0);
    List<Long> waits = Stream.generate(() -> throttle.reserve(MIB, 0)).limit(7).toList();
    assertThat(waits)
        .containsExactly(
            0L,
            SECOND / 4,
            SECOND / 2,
            3 * SECOND / 4,
            SECOND,
            WriteThrottle.REFUSED,
            WriteThrottle.REFUSED);
    assertThat(throttle.reserve(1, SECOND)).as("refused writes take no turn").isEqualTo(SECOND / 4);
  }

  @Test
  void onlyWritesThatAddDataWait(@TempDir Path directory) {
    try (LoneRegion region = new LoneRegion(directory)) {
      region.throttle.update(0.5, 1, 0);
      assertThat(region.throttle.reserve(MIB, 0)).isZero();
      region.put("waits");
      assertThat(region.alarms).hasSize(1);
      assertThat(region.throttle.reserve(10 * MIB, 0)).isPositive();
      region.put("refused");
      assertThat(region.responses)
          .singleElement()
          .matches(response -> response.getRegionError().hasServerBusy());
      region.get("read");
      region.delete("deleted");
      region.log.endBarrier();
      assertThat(region.responses)
          .hasSizeGreaterThan(1)
          .filteredOn(Response::hasRegionError)
          .hasSize(1);
    }
  }
}
