package io.quorate.cli.file;

import io.quorate.model.Bytes;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Writes rows as in RFC 4180. A row is hexadecimal if other programs would change its text, or run
 * it as a formula. Pure.
 */
final class CsvExport {
  static final String HEADER = "key,value,encoding," + KeyFormat.TTL + "\n";

  /** A spreadsheet that expects another separator also starts a cell within a field. */
  private static final Pattern FORMULA =
      Pattern.compile("\\A[\\s\"]*+[=+@-]|[;\t\n][ \"]*+(?:=|[+@-][\\w.]++[(|])");

  private static final Pattern NUMBER = Pattern.compile("[+-]\\d+(\\.\\d+)?");

  private CsvExport() {}

  static String row(Bytes key, Bytes value, long ttlMillis, boolean hex) {
    String end = "," + (ttlMillis == 0 ? "" : ttlMillis) + "\n";
    Optional<String> keyText = quoted(key);
    Optional<String> valueText = quoted(value);
    return !hex && keyText.isPresent() && valueText.isPresent()
        ? keyText.get() + "," + valueText.get() + "," + end
        : key.toHex() + "," + value.toHex() + "," + CsvHeader.HEX + end;
  }

  private static Optional<String> quoted(Bytes bytes) {
    return UnicodeText.decode(bytes)
        .filter(text -> text.chars().noneMatch(c -> c < ' ' && c != '\n' && c != '\t'))
        .filter(text -> !FORMULA.matcher(text).find() || NUMBER.matcher(text).matches())
        .map(text -> '"' + text.replace("\"", "\"\"") + '"');
  }
}
