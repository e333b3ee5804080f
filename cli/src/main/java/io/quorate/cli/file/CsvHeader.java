package io.quorate.cli.file;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The columns of a table. Pure.
 *
 * @param key index of the column with the keys
 * @param value index of the column with the values
 * @param encoding index of the column that marks binary rows; -1 if there is none
 * @param ttl index of the column with the times to live; -1 if there is none
 */
record CsvHeader(List<String> names, int key, int value, int encoding, int ttl) {
  static final String HEX = "hex";

  /** Every row may be a repeated header. This limit saves copying long values for the check. */
  private static final int MAX_NAME_CHARS = 256;

  /** Returns the header if the row names the columns of keys and values. */
  static Optional<CsvHeader> of(List<String> row, ReadOptions options) {
    String key = name(options.keyColumn());
    String value = name(options.valueColumn());
    List<String> names = row.stream()
        .map(field -> field.length() > MAX_NAME_CHARS ? field : name(field))
        .toList();
    if (!names.contains(key) || !names.contains(value)) {
      return Optional.empty();
    }
    boolean marks = !key.equals("encoding") && !value.equals("encoding");
    return Optional.of(new CsvHeader(
        names,
        names.indexOf(key),
        names.indexOf(value),
        marks ? names.indexOf("encoding") : -1,
        key.equals(KeyFormat.TTL) || value.equals(KeyFormat.TTL)
            ? -1
            : names.indexOf(KeyFormat.TTL)));
  }

  /** Removes blanks, quotes, and the byte order mark of a file that was appended to another. */
  private static String name(String field) {
    return field
        .replace("\ufeff", "")
        .replace("\"", "")
        .replace('\u00a0', ' ')
        .strip()
        .toLowerCase(Locale.ROOT);
  }

  /** @throws IllegalArgumentException if a column that is read occurs twice */
  void requireUnique() {
    for (int column : List.of(key, value, encoding, ttl)) {
      if (column >= 0 && Collections.frequency(names, names.get(column)) > 1) {
        throw new IllegalArgumentException(
            "the header has the column '" + names.get(column) + "' twice");
      }
    }
  }

  /** Returns the names of the columns that are not read, or their numbers if they have none. */
  List<String> ignored() {
    List<String> ignored = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      if (i != key && i != value && i != encoding && i != ttl) {
        ignored.add(names.get(i).isEmpty() ? "column " + (i + 1) : "'" + names.get(i) + "'");
      }
    }
    return ignored;
  }

  /**
   * Returns whether the row has all columns, or ends with its key and value. Any other length may
   * be a separator without quotes.
   */
  boolean fits(List<String> row) {
    return row.size() == names.size() || row.size() == Math.max(key, value) + 1;
  }

  /**
   * Returns whether the row has a valid encoding, which a header has not. So an export may contain
   * the key {@code key}.
   */
  boolean marksAsData(List<String> row) {
    return encoding >= 0
        && row.size() == names.size()
        && (row.get(encoding).isEmpty() || row.get(encoding).equals(HEX));
  }

  /** @throws IllegalArgumentException if the encoding is unknown */
  boolean isHex(List<String> row) {
    String mark = encoding >= 0 && encoding < row.size() ? row.get(encoding).strip() : "";
    if (!mark.isEmpty() && !mark.equalsIgnoreCase(HEX)) {
      throw new IllegalArgumentException("the encoding must be empty or hex, not '"
          + UnicodeText.excerpt(mark) + "'; a field with a separator needs quotes");
    }
    return !mark.isEmpty();
  }

  long ttlMillis(List<String> row) {
    return ttl >= 0 && ttl < row.size() ? KeyFormat.ttlMillis(row.get(ttl)) : 0;
  }
}
