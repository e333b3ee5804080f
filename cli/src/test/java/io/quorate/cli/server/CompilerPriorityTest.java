package io.quorate.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.server.CompilerPriority.Usage;
import org.junit.jupiter.api.Test;

class CompilerPriorityTest {
  private static final Usage YIELDING = new Usage(0, 0, 0, 0);

  private static Usage after(Usage usage, long runMillis, long waitMillis) {
    return usage.next(
        usage.runNanos() + runMillis * 1_000_000, usage.waitNanos() + waitMillis * 1_000_000);
  }

  @Test
  void aCompilerThatIsIdleOrMakesProgressYields() {
    assertThat(after(YIELDING, 1, 100).yields()).isTrue();
    assertThat(after(YIELDING, 600, 2400).yields()).isTrue();
  }

  private static Usage afterBurst(Usage before) {
    Usage usage = before;
    for (int period = 1; period < CompilerPriority.STARVED_PERIODS; period++) {
      usage = after(usage, 10, 2990);
      assertThat(usage.yields()).isTrue();
    }
    return usage;
  }

  @Test
  void burstsDoNotAddUp() {
    assertThat(afterBurst(after(afterBurst(YIELDING), 600, 2400)).yields()).isTrue();
  }

  @Test
  void underSaturationItHasItsPriorityMostOfTheTime() {
    Usage usage = afterBurst(YIELDING);
    int yielding = 0;
    for (int period = 0; period < 5 * (CompilerPriority.RESTORED_PERIODS + 1); period++) {
      usage = usage.yields() ? after(usage, 10, 2990) : after(usage, 700, 2300);
      yielding += usage.yields() ? 1 : 0;
    }
    assertThat(yielding).isEqualTo(5);
  }
}
