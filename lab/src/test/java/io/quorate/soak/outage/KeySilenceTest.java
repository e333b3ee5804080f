package io.quorate.soak.outage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.soak.check.Op;
import io.quorate.soak.load.LoadKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Checks that each key is measured separately from start to end, and that only successes and
 * explained rejections end a silence.
 */
class KeySilenceTest {
  private static final LoadKeys KEYS = new LoadKeys(2, 1);

  private final List<Op> ops = new ArrayList<>();
  private final List<Op> outOfSpace = new ArrayList<>();

  private static long at(long second) {
    return TimeUnit.SECONDS.toNanos(second);
  }

  private void put(int key, long second) {
    ops.add(Op.put(key, ops.size(), ops.size(), at(second), at(second)));
  }

  private void refuse(int key, long second, boolean full) {
    Op refused = Op.refused(key, ops.size(), at(second), at(second));
    ops.add(refused);
    if (full) {
      outOfSpace.add(refused);
    }
  }

  private KeySilence puts(long end) {
    return KeySilence.ofPuts(ops, outOfSpace, KEYS, 0, at(end));
  }

  @Test
  void busyKeyDoesNotHideSilentOne() {
    for (int second = 0; second < 20; second++) {
      put(0, second);
    }
    put(1, 3);
    put(1, 12);
    assertThat(puts(20)).isEqualTo(new KeySilence(1, Duration.ofSeconds(9), at(3)));
  }

  @Test
  void silenceLastsFromTheStartAndUntilTheEnd() {
    put(0, 7);
    put(1, 2);
    assertThat(puts(8)).isEqualTo(new KeySilence(0, Duration.ofSeconds(7), 0));
    assertThat(puts(20)).isEqualTo(new KeySilence(1, Duration.ofSeconds(18), at(2)));
  }

  @Test
  void onlyFullDiskRefusalsCountAsResponses() {
    put(1, 5);
    refuse(0, 4, false);
    refuse(0, 6, true);
    assertThat(puts(10)).isEqualTo(new KeySilence(0, Duration.ofSeconds(6), 0));
  }

  @Test
  void putsAreNoReads() {
    put(0, 5);
    ops.add(Op.read(0, 1, 1, 1, at(1), at(2)));
    ops.add(Op.read(1, 1, 1, 1, at(1), at(6)));
    assertThat(KeySilence.ofReads(ops, KEYS, 0, at(10)))
        .isEqualTo(new KeySilence(0, Duration.ofSeconds(8), at(2)));
  }
}
