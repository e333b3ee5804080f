package io.quorate.client.json;

import io.quorate.model.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Puts keys and values into JSON objects. */
@FunctionalInterface
public interface BytesWriter {
  /** Writes bytes as text under the name if they are UTF-8, else in hexadecimal under name_hex. */
  BytesWriter TEXT = BytesWriter::putText;

  /** Same, and a key that is a tuple also as {@link TupleText} under key_tuple. */
  BytesWriter WITH_TUPLES = (object, name, bytes) -> {
    putText(object, name, bytes);
    if (name.equals("key")) {
      TupleText.format(bytes).ifPresent(tuple -> object.put("key_tuple", tuple));
    }
  };

  void put(Map<String, Object> object, String name, Bytes bytes);

  private static void putText(Map<String, Object> object, String name, Bytes bytes) {
    try {
      object.put(
          name,
          StandardCharsets.UTF_8
              .newDecoder()
              .decode(ByteBuffer.wrap(bytes.unsafeArray()))
              .toString());
    } catch (CharacterCodingException e) {
      object.put(name + "_hex", bytes.toHex());
    }
  }
}
