package io.quorate.cli.file;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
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

  private final InputStream in;
  private final CharsetDecoder decoder;
  private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_SIZE).flip();
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_SIZE).flip();
  private boolean ended;
  private long line = 1;
  private char previous;

  private TextInput(InputStream in, Charset charset) {
    this.in = in;
    this.decoder = charset.newDecoder();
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
    if (magic.startsWith("efbbbf")) {
      in.skipNBytes(3);
    }
    boolean wide = magic.startsWith("feff") || magic.startsWith("fffe");
    return new TextInput(in, wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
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
    int count = Math.min(length, chars.remaining());
    for (int i = 0; i < count; i++) {
      into[offset + i] = (char) read();
    }
    return count;
  }

  private boolean fill() throws IOException {
    chars.clear();
    CoderResult result = decoder.decode(bytes, chars, ended);
    while (chars.position() == 0 && result.isUnderflow() && !ended) {
      bytes.compact();
      int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
      ended = count < 0;
      bytes.position(bytes.position() + Math.max(0, count)).flip();
      result = decoder.decode(bytes, chars, ended);
    }
    chars.flip();
    if (!chars.hasRemaining() && result.isError()) {
      throw new InvalidLineException(
          line,
          "the byte 0x" + HexFormat.of().toHexDigits(bytes.get(bytes.position()))
              + " is not valid " + decoder.charset()
              + ". If the file is in Windows-1252, save it as UTF-8 or convert it with"
              + " 'iconv -f windows-1252 -t utf-8'; give binary data in hexadecimal");
    }
    return chars.hasRemaining();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
