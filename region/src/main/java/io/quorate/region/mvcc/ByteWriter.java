package io.quorate.region.mvcc;

import io.quorate.file.Checksums;
import io.quorate.model.Bytes;
import java.util.Arrays;

/**
 * Appends numbers and bytes to a growing array. Storage records and log entries are encoded with
 * it. Not thread-safe.
 */
public final class ByteWriter {
  private byte[] buffer;
  private int length;

  public ByteWriter(int capacity) {
    buffer = new byte[Math.max(capacity, 16)];
  }

  private void ensureCapacity(int bytes) {
    if (buffer.length - length < bytes) {
      buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + bytes));
    }
  }

  public ByteWriter putByte(int value) {
    ensureCapacity(1);
    buffer[length++] = (byte) value;
    return this;
  }

  public ByteWriter putInt(int value) {
    ensureCapacity(4);
    BigEndian.putInt(buffer, length, value);
    length += 4;
    return this;
  }

  public ByteWriter putLong(long value) {
    ensureCapacity(8);
    BigEndian.putLong(buffer, length, value);
    length += 8;
    return this;
  }

  /**
   * Appends a variable-length number: seven bits per byte, least significant first. A negative
   * number takes ten bytes.
   */
  public ByteWriter putVarint(long value) {
    ensureCapacity(10);
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      buffer[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[length++] = (byte) rest;
    return this;
  }

  /** Appends the bytes without their length. */
  public ByteWriter putRaw(Bytes bytes) {
    ensureCapacity(bytes.length());
    System.arraycopy(bytes.unsafeArray(), 0, buffer, length, bytes.length());
    length += bytes.length();
    return this;
  }

  /**
   * Like {@link #putRaw}, for a value that only a checksum follows. Grows exactly, so that
   * {@link #toByteArray} need not copy it again.
   */
  public ByteWriter putLast(Bytes value) {
    buffer = Arrays.copyOf(buffer, length + value.length() + Integer.BYTES);
    return putRaw(value);
  }

  /** Appends the length and the bytes. */
  public ByteWriter putBytes(Bytes bytes) {
    return putVarint(bytes.length()).putRaw(bytes);
  }

  /** Appends the CRC-32C checksum of the bytes from the given position to the current one. */
  public ByteWriter putChecksum(int from) {
    return putInt(Checksums.of(buffer, from, length));
  }

  public int length() {
    return length;
  }

  public byte[] toByteArray() {
    return length == buffer.length ? buffer : Arrays.copyOf(buffer, length);
  }
}
