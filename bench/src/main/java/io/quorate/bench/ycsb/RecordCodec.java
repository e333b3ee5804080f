package io.quorate.bench.ycsb;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;

/**
 * Encodes a YCSB record as one value. Each field is stored as length of the name, name, length of
 * the value, value.
 */
final class RecordCodec {
  private RecordCodec() {}

  static byte[] encode(Map<String, byte[]> fields) {
    int size = 0;
    for (Map.Entry<String, byte[]> field : fields.entrySet()) {
      size += 2 * Integer.BYTES + name(field).length + field.getValue().length;
    }
    ByteBuffer record = ByteBuffer.allocate(size);
    for (Map.Entry<String, byte[]> field : fields.entrySet()) {
      byte[] name = name(field);
      record.putInt(name.length).put(name).putInt(field.getValue().length).put(field.getValue());
    }
    return record.array();
  }

  private static byte[] name(Map.Entry<String, byte[]> field) {
    return field.getKey().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the fields of a record.
   *
   * @throws IllegalArgumentException if the value is not a record
   */
  static Map<String, byte[]> decode(byte[] value) {
    Map<String, byte[]> fields = new HashMap<>();
    ByteBuffer record = ByteBuffer.wrap(value);
    while (record.hasRemaining()) {
      String name = new String(readPart(record), StandardCharsets.UTF_8);
      fields.put(name, readPart(record));
    }
    return fields;
  }

  private static byte[] readPart(ByteBuffer record) {
    int length = record.remaining() < Integer.BYTES ? -1 : record.getInt();
    if (length < 0 || length > record.remaining()) {
      throw new IllegalArgumentException(
          "a value is not a YCSB record; load the records into an empty cluster");
    }
    byte[] part = new byte[length];
    record.get(part);
    return part;
  }

  static Map<String, byte[]> drain(Map<String, ByteIterator> values) {
    Map<String, byte[]> fields = new HashMap<>();
    values.forEach((name, value) -> fields.put(name, value.toArray()));
    return fields;
  }

  /**
   * Copies the requested fields into the map from YCSB. Copies all fields if {@code wanted} is
   * null.
   */
  static void copy(byte[] value, @Nullable Set<String> wanted, Map<String, ByteIterator> into) {
    decode(value).forEach((name, field) -> {
      if (wanted == null || wanted.contains(name)) {
        into.put(name, new ByteArrayByteIterator(field));
      }
    });
  }
}
