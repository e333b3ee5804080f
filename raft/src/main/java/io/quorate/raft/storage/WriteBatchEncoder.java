package io.quorate.raft.storage;

import io.quorate.api.Internal;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes records in the format of RocksDB's write batch and write-ahead log (RocksDB,
 * db/write_batch.cc). So appenders encode in parallel, and the writer calls native code once per
 * write and not once per record. Not thread-safe.
 *
 * <p>Format of a batch: sequence number (8 bytes, set by RocksDB), number of records (4,
 * little-endian), records. Format of a record: tag, family (varint), key and, except for deletes,
 * value. Key and value are preceded by their lengths (varint).
 *
 * @hidden
 */
@Internal
public final class WriteBatchEncoder {
  static final int HEADER = 12;
  private static final byte DELETE = 0x4;
  private static final byte PUT = 0x5;
  private static final byte DELETE_RANGE = 0xE;
  private static final int VARINT_MAX = 5;

  private byte[] bytes;
  private int length;
  private int records;

  public WriteBatchEncoder(int expectedBytes) {
    bytes = new byte[Math.max(64, expectedBytes)];
  }

  public WriteBatchEncoder put(int family, byte[] key, byte[] value) {
    int at = beginPut(family, key, value.length);
    System.arraycopy(value, 0, bytes, at, value.length);
    return this;
  }

  public WriteBatchEncoder delete(int family, byte[] key) {
    begin(DELETE, family, key.length);
    slice(key);
    return this;
  }

  /** Deletes the keys from {@code from} (inclusive) to {@code until} (exclusive). */
  public WriteBatchEncoder deleteRange(int family, byte[] from, byte[] until) {
    begin(DELETE_RANGE, family, from.length + until.length + VARINT_MAX);
    slice(from);
    slice(until);
    return this;
  }

  /**
   * Starts a put. Returns the position in {@link #array} at which the caller must write exactly
   * {@code valueLength} bytes.
   */
  int beginPut(int family, byte[] key, int valueLength) {
    begin(PUT, family, key.length + valueLength + VARINT_MAX);
    slice(key);
    varint(valueLength);
    int at = length;
    length += valueLength;
    return at;
  }

  /** Returns the internal array. It is valid until the next record is added. */
  byte[] array() {
    return bytes;
  }

  /** Returns the size of the records in bytes. */
  public int length() {
    return length;
  }

  int records() {
    return records;
  }

  boolean isEmpty() {
    return records == 0;
  }

  /** Copies the records to another array. */
  void copyTo(byte[] target, int at) {
    System.arraycopy(bytes, 0, target, at, length);
  }

  /**
   * Returns a complete batch, for the constructor of {@link org.rocksdb.WriteBatch} that takes
   * bytes.
   */
  public byte[] toBatch() {
    return toBatch(List.of(this));
  }

  /** Like {@link #toBatch()}, with the records of all parts in their order. */
  public static byte[] toBatch(List<WriteBatchEncoder> parts) {
    int length = HEADER;
    int records = 0;
    for (WriteBatchEncoder part : parts) {
      length = Math.addExact(length, part.length);
      records += part.records;
    }
    byte[] batch = new byte[length];
    header(batch, records);
    int at = HEADER;
    for (WriteBatchEncoder part : parts) {
      part.copyTo(batch, at);
      at += part.length;
    }
    return batch;
  }

  /** Writes the header of a batch. */
  static void header(byte[] target, int records) {
    Arrays.fill(target, 0, 8, (byte) 0);
    for (int i = 0; i < 4; i++) {
      target[8 + i] = (byte) (records >>> (8 * i));
    }
  }

  private void begin(byte tag, int family, int payload) {
    int needed = length + 1 + 3 * VARINT_MAX + payload;
    if (needed < 0) {
      throw new IllegalStateException("a write batch must not exceed 2 GB");
    }
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(needed, (int)
          Math.min(Integer.MAX_VALUE - 8, 2L * bytes.length)));
    }
    bytes[length++] = tag;
    varint(family);
    records++;
  }

  private void slice(byte[] content) {
    varint(content.length);
    System.arraycopy(content, 0, bytes, length, content.length);
    length += content.length;
  }

  private void varint(int value) {
    int rest = value;
    while ((rest & ~0x7F) != 0) {
      bytes[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[length++] = (byte) rest;
  }

  @Override
  public String toString() {
    return "WriteBatchEncoder[records=" + records + ", bytes=" + length + "]";
  }
}
