package io.quorate.region.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.region.storage.KeySizeHistogram;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongBordersTest {
  @ParameterizedTest
  @ValueSource(ints = {40_000, 1_500_000})
  void aHistogramOfKeysWithALongCommonPrefixIsSmallAndFindsTheMiddle(int keyBytes) {
    Bytes key = Bytes.wrap(new byte[keyBytes]);
    KeySizeHistogram.Builder builder = new KeySizeHistogram.Builder();
    for (int i = 0; i < 3_000; i++) {
      builder.key(() -> key, /* live= */ true);
      builder.version(keyBytes);
    }

    assertThat(builder.build(/* whole= */ true).marks())
        .hasSizeLessThanOrEqualTo(Math.max(5, (512 << 10) / keyBytes))
        .anyMatch(mark -> mark.keys() > 750 && mark.keys() < 2_250);
  }
}
