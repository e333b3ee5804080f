package io.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.quorate.proto.etcd.TxnRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which texts etcd accepts as bytes. The error offsets are those of etcd 3.4.23. */
class Base64FieldsTest {
  @ParameterizedTest
  @CsvSource({
    "'', -1",
    "YQ==, -1",
    "YWI=, -1",
    "YWJj, -1",
    "+/+/, -1",
    "YQ, 0",
    "YQ=, 3",
    "_-__, 0",
    "YWJjZA, 4",
    "YQ==YQ==, 4",
    "YWI=YQ==, 4",
    "Y!==, 1",
    "Y===, 1",
    "====, 0",
    "YQ=a, 2"
  })
  void theFirstIllegalByteIsNamed(String text, int illegal) {
    assertThat(Base64Fields.firstIllegal(text)).isEqualTo(illegal);
  }

  @Test
  void lineEndsAreIgnored() {
    assertThat(Base64Fields.firstIllegal("YW\r\nJj\n")).isNegative();
  }

  private static void check(String json) {
    Base64Fields.check(JsonParser.parseString(json), TxnRequest.getDescriptor());
  }

  @Test
  void fieldsAreFoundAtAnyDepthAndByBothNames() {
    for (String name : new String[] {"request_range", "requestRange"}) {
      assertThatThrownBy(() -> check("{\"success\":[{\"" + name + "\":{\"rangeEnd\":\"YQ\"}}]}"))
          .hasMessage("illegal base64 data at input byte 0");
    }
    assertThatCode(() -> check("{\"unknown\":\"YQ\",\"compare\":[{\"key\":\"YQ==\"}]}"))
        .doesNotThrowAnyException();
  }
}
