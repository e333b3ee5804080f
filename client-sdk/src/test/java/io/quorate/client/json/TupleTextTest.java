package io.quorate.client.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.typed.Subspace;
import io.quorate.client.typed.Tuple;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TupleTextTest {
  @Test
  void everyElementSurvivesItsText() {
    Bytes key = Tuple.of(
            "a\"\\\0, é)",
            -7,
            1.5e300,
            true,
            null,
            Bytes.fromHex("00ff"),
            Bytes.EMPTY,
            new UUID(1, 2),
            Tuple.of(1, Tuple.of()))
        .pack();
    assertThat(TupleText.parse(TupleText.format(key).orElseThrow())).isEqualTo(key);
    assertThat(TupleText.format(Tuple.of("app", 7).pack())).contains("(\"app\", 7)");
  }

  @Test
  void textIsNoTuple() {
    assertThat(TupleText.format(Bytes.utf8("01234567890123456"))).isEmpty();
    assertThat(TupleText.format(Bytes.fromHex("0261"))).isEmpty();
  }

  @Test
  void aPrefixThatEndsWithAStringIsItsSubspace() {
    assertThat(TupleText.startingWith(TupleText.parse("(\"app\")")))
        .isEqualTo(Subspace.of("app").range());
    assertThat(TupleText.startingWith(Bytes.utf8("app/")))
        .isEqualTo(KeyRange.prefix(Bytes.utf8("app/")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "(",
        "(app)",
        "(1,)",
        "(1 2)",
        "(1) x",
        "(\"a)",
        "(\"\\n\")",
        "(0x1)",
        "(99999999999999999999)"
      })
  void badTextIsRefused(String text) {
    assertThatThrownBy(() -> TupleText.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("is no tuple such as");
  }
}
