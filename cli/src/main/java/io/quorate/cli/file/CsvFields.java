package io.quorate.cli.file;

import io.quorate.cli.file.ReadOptions.Part;
import io.quorate.model.RequestLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Divides text into rows and fields as in RFC 4180. Unlike the parsers of libraries, it limits the
 * size of a row and reports quotes that may be data. Not thread-safe.
 */
final class CsvFields {
  /** The number of columns of a spreadsheet. */
  private static final int MAX_FIELDS = 16_384;

  /** The largest key and value in hexadecimal. */
  private static final int MAX_ROW_CHARS = 2 * RequestLimits.HIGHEST.bytes();

  private static final String KEEP = "if quotes are part of the data, give --quotes keep";

  private final TextInput text;
  private final char separator;
  private final ReadOptions options;
  private final BitSet padded = new BitSet();
  private boolean marked;
  private final StringBuilder field = new StringBuilder();
  private long line;
  private int rowChars;

  /**
   * @param options without a choice, quotes are removed from a field that needs them and refused
   *     elsewhere
   */
  CsvFields(TextInput text, char separator, ReadOptions options) {
    this.text = text;
    this.separator = separator;
    this.options = options;
  }

  /** Returns the line in which the last row began. */
  long line() {
    return line;
  }

  /** Returns whether a field of the last row began or ended with blanks outside of quotes. */
  boolean wasPadded(int column) {
    return padded.get(column);
  }

  /** Returns whether the last row began with {@code #} outside of quotes. */
  boolean beganWithHash() {
    return marked;
  }

  /** Returns the next row, which has at least one field; no field at the end of the text. */
  List<String> next() throws IOException {
    List<String> row = new ArrayList<>(3);
    while (text.peek() == '#' && options.removes(Part.COMMENTS)) {
      text.skipLine();
    }
    line = text.line();
    rowChars = 0;
    padded.clear();
    marked = text.peek() == '#';
    if (text.peek() < 0) {
      return row;
    }
    int end;
    do {
      if (row.size() == MAX_FIELDS) {
        throw new InvalidLineException(
            line,
            "the row has more than " + MAX_FIELDS + " fields; each key needs a line of its own");
      }
      row.add(readField(row.size()));
      end = text.read();
    } while (end == separator);
    if (end == '\r' && text.peek() == '\n') {
      text.read();
    }
    return row;
  }

  private String readField(int column) throws IOException {
    field.setLength(0);
    boolean trims = options.removes(Part.BLANKS);
    while (trims && isBlank(text.peek())) {
      padded.set(column);
      text.read();
    }
    if (text.peek() == '"' && !options.keeps(Part.QUOTES)) {
      readQuoted();
      return field.toString();
    }
    while (!endsField(text.peek())) {
      append(text.read());
    }
    int end = field.length();
    while (end > 0 && isBlank(field.charAt(end - 1))) {
      end--;
    }
    if (end < field.length() || (end > 0 && isBlank(field.charAt(0)))) {
      padded.set(column);
    }
    return field.substring(0, trims ? end : field.length());
  }

  private boolean isBlank(int c) {
    return c != separator && (c == ' ' || c == '\t' || c == '\u00a0');
  }

  private void readQuoted() throws IOException {
    text.read();
    for (int c = text.read(); c != '"' || text.peek() == '"'; c = text.read()) {
      if (c < 0) {
        throw new InvalidLineException(line, "the closing quote is missing; " + KEEP);
      }
      append(c == '"' ? text.read() : c);
    }
    while (!endsField(text.peek())) {
      if (text.read() > ' ') {
        throw new InvalidLineException(
            line, "text follows a closing quote; write a quote inside quotes twice, or, " + KEEP);
      }
    }
    // Spreadsheets also quote commas in a file with tabs.
    if (options.isOpen(Part.QUOTES)
        && field.chars().noneMatch(c -> endsField(c) || c == '"' || c == ',')) {
      throw new InvalidLineException(
          line,
          "the quotes of \"" + UnicodeText.excerpt(field.toString())
              + "\" may be part of the data: give --quotes keep or --quotes remove");
    }
  }

  private boolean endsField(int c) {
    return c < 0 || c == separator || c == '\n' || c == '\r';
  }

  private void append(int c) {
    if (++rowChars > MAX_ROW_CHARS) {
      throw new InvalidLineException(
          line,
          "the row has more than " + MAX_ROW_CHARS
              + " characters; a closing quote or line breaks may be missing");
    }
    field.append((char) c);
  }
}
