package io.quorate.cli.file;

import io.quorate.cli.text.TextFiles;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.CharBuffer;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;

/**
 * The text of a file in UTF-8, or in UTF-16 with a byte order mark, which may be compressed with
 * gzip. All text before an invalid byte is returned first, so that the failure has the right line.
 * Not thread-safe.
 */
final class TextInput extends Reader {
  static final String SPREADSHEET =
      "this is a spreadsheet or a zip archive: save it as CSV in UTF-8, or unpack it";

  private static final int BUFFER_SIZE = 64 << 10;

  private final Reader in;
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_SIZE).flip();
  private long line = 1;
  private char previous;

  private TextInput(Reader in) {
    this.in = in;
  }

  /** @throws IllegalArgumentException if the first bytes show another kind of file */
  static TextInput open(InputStream raw) throws IOException {
    InputStream in = new BufferedInputStream(raw, BUFFER_SIZE);
    if (magic(in).startsWith("1f8b")) {
      in = new BufferedInputStream(new GZIPInputStream(in), BUFFER_SIZE);
    }
    String magic = magic(in);
    if (magic.equals("504b0304") || magic.equals("d0cf11e0")) {
      throw new IllegalArgumentException(SPREADSHEET);
    }
    if (magic.equals("28b52ffd") || magic.equals("fd377a58") || magic.equals("425a6839")) {
      throw new IllegalArgumentException("this is compressed, but not with gzip: decompress it");
    }
    if (magic.matches("fffe0000|0000feff|00..00..|..00..00")) {
      throw new IllegalArgumentException(
          "this is UTF-32, or UTF-16 without a byte order mark: save it as UTF-8");
    }
    return new TextInput(TextFiles.reader(in));
  }

  private static String magic(InputStream in) throws IOException {
    in.mark(4);
    byte[] first = in.readNBytes(4);
    in.reset();
    return HexFormat.of().formatHex(first);
  }

  /** Returns the line of the next character. */
  long line() {
    return line;
  }

  /** Returns the next character without consuming it; -1 at the end. */
  int peek() throws IOException {
    return chars.hasRemaining() || fill() ? chars.get(chars.position()) : -1;
  }

  /** Consumes the rest of the line with its end. */
  void skipLine() throws IOException {
    int c;
    do {
      c = read();
    } while (c >= 0 && c != '\n' && c != '\r');
    if (c == '\r' && peek() == '\n') {
      read();
    }
  }

  @Override
  public int read() throws IOException {
    if (peek() < 0) {
      return -1;
    }
    char next = chars.get();
    if (next == TextFiles.INVALID && !Character.isHighSurrogate(previous)) {
      throw new InvalidLineException(
          line,
          "a byte is not valid UTF-8. If the file is in Windows-1252, save it as UTF-8 or convert it"
              + " with 'iconv -f windows-1252 -t utf-8'; give binary data in hexadecimal");
    }
    if (next == '\r' || (next == '\n' && previous != '\r')) {
      line++;
    }
    previous = next;
    return next;
  }

  @Override
  public int read(char[] into, int offset, int length) throws IOException {
    if (length > 0 && peek() < 0) {
      return -1;
    }
    int most = Math.min(length, chars.remaining());
    int count = 0;
    // The text before an invalid byte is returned first.
    while (count < most && (count == 0 || peek() != TextFiles.INVALID)) {
      into[offset + count++] = (char) read();
    }
    return count;
  }

  private boolean fill() throws IOException {
    chars.clear();
    int count = in.read(chars);
    chars.flip();
    return count > 0;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
