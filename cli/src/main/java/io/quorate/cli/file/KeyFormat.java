package io.quorate.cli.file;

import io.quorate.model.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.ZipException;

/** A format of files with keys and values. */
public enum KeyFormat {
  /** One JSON object per line. */
  JSONL,
  /** Comma-separated values with a header. */
  CSV;

  /** The optional field or column with a key's time to live. */
  static final String TTL = "ttl_ms";

  /** Receives the content of a file. */
  public interface Sink {
    /**
     * Receives a key. It may throw {@link IllegalArgumentException} for an invalid one.
     *
     * @param ttlMillis 0 if the key does not expire
     */
    void accept(Bytes key, Bytes value, long ttlMillis, long line) throws IOException;

    /** Receives a message about a part of the file that is left out. */
    void warn(String message);
  }

  /**
   * Returns the format that the name of a file shows.
   *
   * @throws IllegalArgumentException if it is the name of a spreadsheet
   */
  public static Optional<KeyFormat> ofFile(String name) {
    String plain = name.toLowerCase(Locale.ROOT).replaceFirst("\\.gz$", "");
    return switch (plain.substring(plain.lastIndexOf('.') + 1)) {
      case "jsonl", "ndjson", "json" -> Optional.of(JSONL);
      case "csv", "tsv" -> Optional.of(CSV);
      case "xlsx", "xls", "ods", "zip" ->
        throw new IllegalArgumentException(name + ": " + TextInput.SPREADSHEET);
      default -> Optional.empty();
    };
  }

  /**
   * Reads a whole file.
   *
   * @throws IllegalArgumentException with the name and the line, if the content is invalid
   */
  public void read(String name, InputStream in, ReadOptions options, Sink sink) throws IOException {
    try (TextInput text = TextInput.open(in)) {
      if (this == JSONL) {
        JsonLines.read(text, options, sink);
      } else {
        new CsvRows(text, options, sink).read();
      }
    } catch (ZipException | EOFException e) {
      throw new IllegalArgumentException(name + ": the gzip data are corrupt or incomplete", e);
    } catch (InvalidLineException e) {
      throw new IllegalArgumentException(name + ", " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
    }
  }

  /** Writes what precedes the first key. */
  public void writeHeader(PrintWriter out) {
    if (this == CSV) {
      out.print(CsvExport.HEADER);
    }
  }

  /** Writes a key. With {@code hex}, text is written in hexadecimal, too. */
  public void write(PrintWriter out, Bytes key, Bytes value, long ttlMillis, boolean hex) {
    out.print(
        this == JSONL
            ? JsonLines.line(key, value, ttlMillis, hex)
            : CsvExport.row(key, value, ttlMillis, hex));
  }

  /** Parses the field {@link #TTL}. An empty one means that the key does not expire. */
  static long ttlMillis(String text) {
    if (!text.strip().matches("\\d{0,15}")) {
      throw new IllegalArgumentException(
          TTL + " must be a number of milliseconds, not '" + UnicodeText.excerpt(text) + "'");
    }
    return text.isBlank() ? 0 : Long.parseLong(text.strip());
  }
}
