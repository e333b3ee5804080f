package io.quorate.cli.file;

import io.quorate.cli.file.ReadOptions.Quotes;
import io.quorate.model.RequestLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Divides text into rows and fields as in RFC 4180. Unlike the parsers of libraries, it limits the size of a row and reports quotes
 * that may be data. Not thread-safe.
 */
final class CsvFields {
  /** The number of columns of a spreadsheet. */
  private static final int MAX_FIELDS = 16_384;

  /** The largest key and value in hexadecimal. */
  private static final int MAX_ROW_CHARS = 2 * RequestLimits.HIGHEST.bytes();

  private static final String KEEP = "if quotes are part of the data, give --quotes keep";

  private final TextInput text;
  private final char separator;
  private final Optional<Quotes> quotes;
  private final StringBuilder field = new StringBuilder();
  private long line;
  private int rowChars;

  /** @param quotes empty: they are removed from a field that needs them, and refused elsewhere */
  CsvFields(TextInput text, char separator, Optional<Quotes> quotes) {
    this.text = text;
    this.separator = separator;
    this.quotes = quotes;
  }

  /** Returns the line in which the last row began. */
  long line() {
    return line;
  }

  /** Returns the next row, which has at least one field; no field at the end of the text. */
  List<String> next() throws IOException {
    List<String> row = new ArrayList<>(3);
    line = text.line();
    rowChars = 0;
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
      field.setLength(0);
      if (text.peek() == '"' && !quotes.equals(Optional.of(Quotes.KEEP))) {
        readQuoted();
      } else {
        while (!endsField(text.peek())) {
          append(text.read());
        }
      }
      row.add(field.toString());
      end = text.read();
    } while (end == separator);
    if (end == '\r' && text.peek() == '\n') {
      text.read();
    }
    return row;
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
    if (quotes.isEmpty() && field.chars().noneMatch(c -> endsField(c) || c == '"' || c == ',')) {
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
