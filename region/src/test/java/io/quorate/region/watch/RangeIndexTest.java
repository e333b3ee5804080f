package io.quorate.region.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RangeIndexTest {
  private final RangeIndex<Integer> index = new RangeIndex<>();

  private static Bytes key(int number) {
    return Bytes.utf8("k" + (1_000_000 + number));
  }

  private List<Integer> find(Bytes key) {
    List<Integer> found = new ArrayList<>();
    index.find(key, found::add);
    return found;
  }

  @Test
  void findsExactlyTheRangesOfAKeyAfterEachChange() {
    Random random = new Random(46);
    Map<Integer, KeyRange> expected = new HashMap<>();
    for (int step = 0; step < 2_000; step++) {
      int holder = random.nextInt(200);
      KeyRange old = expected.remove(holder);
      if (old == null) {
        int start = random.nextInt(60);
        KeyRange range = switch (random.nextInt(8)) {
          case 0 -> KeyRange.single(key(start));
          case 1 -> new KeyRange(key(start), Bytes.EMPTY);
          default -> new KeyRange(key(start), key(start + 1 + random.nextInt(10)));
        };
        expected.put(holder, range);
        index.add(range, holder);
      } else {
        index.remove(old, holder);
      }
      Bytes key = key(random.nextInt(75));
      assertThat(find(key).stream().sorted())
          .isEqualTo(expected.entrySet().stream()
              .filter(entry -> entry.getValue().contains(key))
              .map(Map.Entry::getKey)
              .sorted()
              .toList());
    }
  }

  /**
   * A tree without balance would overflow the stack, and one that is rebuilt for each lookup would
   * need hours.
   */
  @Test
  void takesManyRangesInKeyOrderBetweenLookups() {
    for (int i = 0; i < 100_000; i++) {
      index.add(new KeyRange(key(i), key(i + 1)), i);
      assertThat(find(key(i)).equals(List.of(i))).isTrue();
    }
  }
}
