package io.quorate.client.typed;

import io.quorate.model.Bytes;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Converts between text and UTF-8, and refuses what the conversion would change. Stateless. */
final class Utf8 {
  private Utf8() {}

  static Bytes encode(String text) {
    if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
      throw new IllegalArgumentException(
          "the text has an unpaired surrogate, which UTF-8 cannot hold");
    }
    return Bytes.utf8(text);
  }

  static String decode(Bytes bytes) {
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(bytes.asReadOnlyBuffer())
          .toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("the bytes are not UTF-8; use Codecs.BYTES for them", e);
    }
  }
}
