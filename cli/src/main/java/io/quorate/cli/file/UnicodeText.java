package io.quorate.cli.file;

import io.quorate.model.Bytes;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Converts between text and bytes without replacing anything. Stateless. */
final class UnicodeText {
  private static final int EXCERPT_CHARS = 100;

  private UnicodeText() {}

  /** Returns the start of a text, for a message. */
  static String excerpt(String text) {
    return text.length() <= EXCERPT_CHARS ? text : text.substring(0, EXCERPT_CHARS) + "…";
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
      throw new IllegalArgumentException(
          "expected pairs of hexadecimal digits, found '" + excerpt(digits) + "'", e);
    }
  }
}
