package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.SeedBase;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Compares with a set of numbers. The key of the number 0 is the empty one; {@link #END} stands for
 * no bound.
 */
class RangeSetTest {
  private static final int END = 24;

  @Test
  void behavesAsASetOfKeys() {
    for (long seed = SeedBase.plus(0); seed < SeedBase.plus(500); seed++) {
      Random random = new Random(seed);
      RangeSet set = new RangeSet();
      BitSet model = new BitSet();
      for (int step = 0; step < 8; step++) {
        int from = random.nextInt(END);
        int to = Math.min(END, from + 1 + random.nextInt(5));
        BitSet part = model.get(from, to);
        assertThat(set.covers(range(from, to)))
            .as("seed %d", seed)
            .isEqualTo(part.cardinality() == to - from);
        assertThat(set.overlaps(range(from, to))).as("seed %d", seed).isEqualTo(!part.isEmpty());
        set.add(range(from, to));
        model.set(from, to);
        assertThat(set.ranges()).as("seed %d", seed).isEqualTo(runs(model));
        BitSet gaps = (BitSet) model.clone();
        gaps.flip(0, END);
        gaps.clear(0, step);
        assertThat(set.gapsFrom(key(step))).as("seed %d", seed).isEqualTo(runs(gaps));
      }
    }
  }

  private static List<KeyRange> runs(BitSet keys) {
    return keys.stream()
        .filter(key -> key == 0 || !keys.get(key - 1))
        .mapToObj(first -> range(first, keys.nextClearBit(first)))
        .toList();
  }

  private static KeyRange range(int from, int to) {
    return KeyRange.of(key(from), key(to));
  }

  private static Bytes key(int number) {
    return number == 0 || number == END ? Bytes.EMPTY : Bytes.wrap(new byte[] {(byte) number});
  }
}
