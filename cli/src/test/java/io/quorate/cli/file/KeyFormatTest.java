package io.quorate.cli.file;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyFormatTest {
  private static Map<Bytes, Bytes> read(KeyFormat format, String text, Charset charset)
      throws IOException {
    Map<Bytes, Bytes> found = new HashMap<>();
    format.read("in", new ByteArrayInputStream(text.getBytes(charset)), found::put);
    return found;
  }

  @ParameterizedTest
  @EnumSource
  void whatIsWrittenIsReadUnchanged(KeyFormat format) throws IOException {
    Map<Bytes, Bytes> all = new HashMap<>();
    for (String text : List.of(
        " a ",
        "\"",
        "a,b;c",
        "line\nline\n\n",
        "\r\n",
        "\0",
        "007",
        "1e3",
        "#",
        "\\n",
        "\ufeffx",
        "𝄞é",
        "x".repeat(1_500_000))) {
      all.put(utf8(text), utf8(text));
    }
    all.put(Bytes.fromHex("ff00"), Bytes.EMPTY);
    all.put(utf8("binary value"), Bytes.fromHex("c3"));
    StringWriter file = new StringWriter();
    PrintWriter out = new PrintWriter(file);
    format.writeHeader(out);
    all.forEach((key, value) -> format.write(out, key, value));
    assertThat(read(format, file.toString(), StandardCharsets.UTF_8)).isEqualTo(all);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "key,value\né, 1",
        "\ufeffKey;Value\r\n\r\né; 1\r\n;\r\n",
        "\n\"value\"\t\"key\"\n\" 1\"\té\n"
      })
  void filesOfSpreadsheetsAreRead(String text) throws IOException {
    assertThat(read(KeyFormat.CSV, text, StandardCharsets.UTF_8))
        .isEqualTo(Map.of(utf8("é"), utf8(" 1")));
    assertThat(read(KeyFormat.CSV, text, StandardCharsets.UTF_16))
        .isEqualTo(Map.of(utf8("é"), utf8(" 1")));
  }

  private static void isRefused(KeyFormat format, String text, String message) {
    assertThatThrownBy(() -> read(format, text, StandardCharsets.ISO_8859_1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void doubtfulInputIsRefusedWithItsLine() {
    isRefused(KeyFormat.CSV, "a,1\n", "line 1: the first row must name the columns");
    isRefused(KeyFormat.CSV, "key,value\na,1\nb,1,5\n", "line 3: expected 2 fields");
    isRefused(KeyFormat.CSV, "key,value\na,\"open\nb,2\n", "line 2: Missing closing quote");
    isRefused(KeyFormat.CSV, "key,value,encoding\nabc,00,hex\n", "line 2: expected pairs");
    isRefused(KeyFormat.CSV, "key,value\né,1\n", "not valid UTF-8");
    isRefused(
        KeyFormat.JSONL,
        "{\"key\":\"a\",\"value\":\"\"}\n{\"key\":\"b\",\"value\":1.0}",
        "line 2: field 'value' must be a string");
    isRefused(
        KeyFormat.JSONL, "{\"key\":\"a\",\"value\":\"\",\"lease\":7}", "field 'lease' is unknown");
    isRefused(KeyFormat.JSONL, "{\"key\":\"a\"}", "expected a key and a value");
    isRefused(KeyFormat.JSONL, "{\"key\":\"\\ud800\",\"value\":\"\"}", "not valid Unicode");
    isRefused(KeyFormat.JSONL, "{\"key\":\"a\",\"val", "line 1");
    isRefused(KeyFormat.JSONL, "[{\"key\":\"a\",\"value\":\"\"}]", "one object per line");
  }
}
