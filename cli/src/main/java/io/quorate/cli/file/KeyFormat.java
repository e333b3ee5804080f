package io.quorate.cli.file;

import io.quorate.model.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.CharacterCodingException;
import java.util.Locale;
import java.util.Optional;

/** A format of files with keys and values. */
public enum KeyFormat {
  /** One JSON object per line. */
  JSONL,
  /** Comma-separated values with a header. */
  CSV;

  /** Receives the keys of a file. It may throw {@link IllegalArgumentException} for one. */
  public interface Sink {
    void accept(Bytes key, Bytes value) throws IOException;
  }

  /** Returns the format that the name of a file shows. */
  public static Optional<KeyFormat> ofFile(String name) {
    return switch (name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)) {
      case "jsonl", "ndjson", "json" -> Optional.of(JSONL);
      case "csv", "tsv" -> Optional.of(CSV);
      default -> Optional.empty();
    };
  }

  /**
   * Reads a whole file.
   *
   * @throws IllegalArgumentException with the name and the line, if the content is invalid
   */
  public void read(String name, InputStream in, Sink sink) throws IOException {
    try {
      BufferedReader text = UnicodeText.reader(in);
      if (this == JSONL) {
        JsonLines.read(text, sink);
      } else {
        CsvRows.read(text, sink);
      }
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          name + " is not valid UTF-8: save it as UTF-8, and give binary data in hexadecimal", e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name + ", " + e.getMessage(), e);
    }
  }

  /** Writes what precedes the first key. */
  public void writeHeader(PrintWriter out) {
    if (this == CSV) {
      out.print(CsvRows.HEADER);
    }
  }

  public void write(PrintWriter out, Bytes key, Bytes value) {
    out.print(this == JSONL ? JsonLines.line(key, value) : CsvRows.row(key, value));
  }
}
