package io.quorate.cli.file;

import io.quorate.model.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Converts between text and bytes without replacing anything. Stateless. */
final class UnicodeText {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int BYTE_ORDER_MARK = 0xfeff;

  private UnicodeText() {}

  /** Returns a reader of UTF-8, or of UTF-16 with a byte order mark. It throws on invalid bytes. */
  static BufferedReader reader(InputStream raw) throws IOException {
    InputStream in = new BufferedInputStream(raw, BUFFER_BYTES);
    in.mark(2);
    int first = in.read() << 8 | in.read();
    in.reset();
    Charset charset = first == BYTE_ORDER_MARK || first == 0xfffe
        ? StandardCharsets.UTF_16
        : StandardCharsets.UTF_8;
    BufferedReader text =
        new BufferedReader(new InputStreamReader(in, charset.newDecoder()), BUFFER_BYTES);
    text.mark(1);
    if (text.read() != BYTE_ORDER_MARK) {
      text.reset();
    }
    return text;
  }

  /** @throws IllegalArgumentException if the text has half of a surrogate pair */
  static Bytes encode(String text) {
    try {
      ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
      byte[] bytes = new byte[encoded.remaining()];
      encoded.get(bytes);
      return Bytes.wrap(bytes);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "the text is not valid Unicode; give binary data in hexadecimal", e);
    }
  }

  /** Returns the text; empty if the bytes are not UTF-8. */
  static Optional<String> decode(Bytes bytes) {
    try {
      return Optional.of(StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(bytes.unsafeArray()))
          .toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  static Bytes fromHex(String digits) {
    try {
      return Bytes.fromHex(digits);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("expected pairs of hexadecimal digits", e);
    }
  }
}
