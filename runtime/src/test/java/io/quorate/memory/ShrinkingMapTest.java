package io.quorate.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** StateMemoryIT shows that the memory returns. */
class ShrinkingMapTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void itAndItsViewsBehaveLikeALinkedHashMapWhileItGrowsAndShrinks(long seed) {
    Random random = new Random(seed);
    Map<Integer, Integer> model = new LinkedHashMap<>();
    Map<Integer, Integer> map = new ShrinkingMap<>();
    Set<Integer> keys = map.keySet();
    Set<Integer> set = ShrinkingMap.newSet();
    for (int phase = 0; phase < 12; phase++) {
      double puts = phase % 2 == 0 ? 0.9 : 0.03;
      for (int step = 0; step < 3_000; step++) {
        int key = random.nextInt(500);
        if (random.nextDouble() < puts) {
          assertThat(set.add(key)).isEqualTo(!model.containsKey(key));
          assertThat(map.put(key, step)).isEqualTo(model.put(key, step));
        } else {
          assertThat(set.remove(key)).isEqualTo(model.containsKey(key));
          assertThat(map.remove(key)).isEqualTo(model.remove(key));
        }
      }
      for (Set<Integer> each : List.of(model.keySet(), keys, set)) {
        each.removeIf(key -> key % 3 == 0);
      }
      assertThat(List.copyOf(map.entrySet())).isEqualTo(List.copyOf(model.entrySet()));
      assertThat(List.copyOf(keys)).isEqualTo(List.copyOf(model.keySet()));
      assertThat(List.copyOf(set)).isEqualTo(List.copyOf(model.keySet()));
    }
  }
}
