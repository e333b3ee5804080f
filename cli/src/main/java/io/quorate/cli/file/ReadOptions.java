package io.quorate.cli.file;

import io.quorate.model.Bytes;
import java.util.Optional;

/**
 * How a file is read.
 *
 * @param keyColumn name of the column or field with the keys
 * @param valueColumn name of the column or field with the values
 * @param hex whether all keys and values are hexadecimal
 * @param quotes what quotes around a field mean; empty: the file must show it
 */
public record ReadOptions(
    String keyColumn, String valueColumn, boolean hex, Optional<Quotes> quotes) {
  public static final ReadOptions DEFAULT =
      new ReadOptions("key", "value", false, Optional.empty());

  /** The meaning of quotes in a table. */
  public enum Quotes {
    /** They are part of the data. */
    KEEP,
    /** They enclose a field, as in RFC 4180. */
    REMOVE
  }

  public ReadOptions {
    if (keyColumn.isBlank() || valueColumn.isBlank()) {
      throw new IllegalArgumentException(
          "--key-column and --value-column need the name of a column");
    }
  }

  boolean choosesColumns() {
    return !keyColumn.equals(DEFAULT.keyColumn) || !valueColumn.equals(DEFAULT.valueColumn);
  }

  Bytes decode(String field) {
    return hex ? UnicodeText.fromHex(field) : UnicodeText.encode(field);
  }
}
