package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordCodecTest {
  @Test
  void decodesWhatItEncodes() {
    Map<String, byte[]> fields = Map.of("größe", new byte[] {0, -1}, "", new byte[0]);
    assertThat(RecordCodec.decode(RecordCodec.encode(fields)))
        .containsExactlyInAnyOrderEntriesOf(fields);
  }

  @ParameterizedTest
  @ValueSource(strings = {"31", "ffffffff", "7ffffff061", "0000000161", "00000001610000000262"})
  void refusesOtherValues(String hex) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RecordCodec.decode(HexFormat.of().parseHex(hex)))
        .withMessageContaining("not a YCSB record");
  }
}
