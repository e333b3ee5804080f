package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BordersTest {
  private static Bytes key(Random random) {
    byte[] key = new byte[1 + random.nextInt(2 * Borders.SHORT_BYTES)];
    Arrays.fill(key, (byte) (random.nextBoolean() ? 0xff : 7));
    key[random.nextInt(key.length)] = (byte) random.nextInt(256);
    return Bytes.wrap(key);
  }

  @Test
  void shortBordersSeparateAndContainWhatLongOnesDid() {
    Random random = new Random(1);
    for (int i = 0; i < 10_000; i++) {
      List<Bytes> keys = Stream.of(key(random), key(random)).distinct().sorted().toList();
      if (keys.size() == 2) {
        KeyRange range = KeyRange.of(keys.get(0), keys.get(1));
        KeyRange wide = Borders.widen(range);

        assertThat(Borders.between(range.start(), range.end()))
            .isGreaterThan(range.start())
            .isLessThanOrEqualTo(range.end());
        assertThat(wide.contains(range)).isTrue();
        assertThat(List.of(wide.start(), wide.end()))
            .allMatch(key -> key.length() <= Borders.SHORT_BYTES);
      }
    }
  }
}
