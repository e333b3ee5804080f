package io.quorate.cli.file;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.quorate.model.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * Rows as in RFC 4180, under a header with the columns {@code key}, {@code value} and optionally {@code encoding}, which is
 * {@code hex} for a binary row. The header also shows the separator. Stateless.
 */
final class CsvRows {
  static final String HEADER = "key,value,encoding\n";

  private static final CsvFactory CSV = new CsvFactory();
  private static final String HEX = "hex";
  private static final String SEPARATORS = ",;\t|";
  private static final int HEADER_CHARS = 256;

  private CsvRows() {}

  static String row(Bytes key, Bytes value) {
    Optional<String> keyText = quoted(key);
    Optional<String> valueText = quoted(value);
    return keyText.isPresent() && valueText.isPresent()
        ? keyText.get() + "," + valueText.get() + ",\n"
        : key.toHex() + "," + value.toHex() + "," + HEX + "\n";
  }

  /** Returns the field for text without control characters that other programs would change. */
  private static Optional<String> quoted(Bytes bytes) {
    return UnicodeText.decode(bytes)
        .filter(text -> text.chars().noneMatch(c -> c < ' ' && c != '\n' && c != '\t'))
        .map(text -> '"' + text.replace("\"", "\"\"") + '"');
  }

  static void read(BufferedReader text, KeyFormat.Sink sink) throws IOException {
    char separator = separator(text);
    try (CsvParser parser = CSV.createParser(text)) {
      parser.setSchema(CsvSchema.emptySchema().withColumnSeparator(separator));
      int line = 1;
      try {
        List<String> header = List.of();
        while (parser.nextToken() != null) {
          line = parser.currentLocation().getLineNr();
          List<String> row = row(parser);
          // Spreadsheets write empty rows as separators only.
          if (row.stream().allMatch(String::isEmpty)) {
            continue;
          }
          if (header.isEmpty()) {
            header = header(row);
          } else {
            accept(header, row, sink);
          }
        }
      } catch (JsonProcessingException | IllegalArgumentException e) {
        String reason =
            e instanceof JsonProcessingException csv ? csv.getOriginalMessage() : e.getMessage();
        throw new IllegalArgumentException("line " + line + ": " + reason, e);
      }
    }
  }

  /** Returns the first possible separator in the text, without consuming it. */
  private static char separator(BufferedReader text) throws IOException {
    text.mark(HEADER_CHARS);
    int c = 0;
    for (int i = 0; i < HEADER_CHARS && c >= 0 && SEPARATORS.indexOf(c) < 0; i++) {
      c = text.read();
    }
    text.reset();
    return c >= 0 && SEPARATORS.indexOf(c) >= 0 ? (char) c : ',';
  }

  private static List<String> row(CsvParser parser) throws IOException {
    List<String> row = new ArrayList<>(3);
    while (parser.nextToken() == JsonToken.VALUE_STRING) {
      row.add(parser.getText());
    }
    return row;
  }

  private static List<String> header(List<String> row) {
    List<String> names =
        row.stream().map(name -> name.strip().toLowerCase(Locale.ROOT)).toList();
    List<String> sorted = names.stream().sorted().toList();
    if (!sorted.equals(List.of("key", "value"))
        && !sorted.equals(List.of("encoding", "key", "value"))) {
      throw new IllegalArgumentException(
          "the first row must name the columns: key,value or key,value,encoding");
    }
    return names;
  }

  private static void accept(List<String> header, List<String> row, KeyFormat.Sink sink)
      throws IOException {
    if (row.size() != header.size()) {
      throw new IllegalArgumentException("expected " + header.size() + " fields, found "
          + row.size() + "; a field with a separator or a line break needs quotes");
    }
    String encoding = header.contains("encoding") ? row.get(header.indexOf("encoding")) : "";
    if (!encoding.isEmpty() && !encoding.equals(HEX)) {
      throw new IllegalArgumentException(
          "the encoding must be empty or hex, not '" + encoding + "'");
    }
    Function<String, Bytes> decode =
        encoding.isEmpty() ? UnicodeText::encode : UnicodeText::fromHex;
    sink.accept(
        decode.apply(row.get(header.indexOf("key"))),
        decode.apply(row.get(header.indexOf("value"))));
  }
}
