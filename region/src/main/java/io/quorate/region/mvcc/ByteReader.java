package io.quorate.region.mvcc;

import io.quorate.failure.CorruptDataException;
import io.quorate.file.Checksums;
import io.quorate.model.Bytes;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Reads what {@link ByteWriter} wrote. Invalid data causes an {@link IllegalStateException} that
 * names the record. Not thread-safe.
 */
public final class ByteReader {
  private final byte[] buffer;
  private final Supplier<String> what;
  private int at;
  private int end;

  /**
   * Starts at the first byte.
   *
   * @param what name of the record in error messages
   */
  public ByteReader(byte[] buffer, String what) {
    this(buffer, () -> what);
  }

  /** Starts at the first byte of a record whose name is expensive to build. */
  ByteReader(byte[] buffer, Supplier<String> what) {
    this.buffer = buffer;
    this.what = what;
    this.end = buffer.length;
  }

  public IllegalStateException corrupt(String reason) {
    return new CorruptDataException("corrupt " + what.get() + ": " + reason);
  }

  private void need(int bytes) {
    if (bytes < 0 || end - at < bytes) {
      throw corrupt("needs " + bytes + " bytes at " + at + " of " + end);
    }
  }

  /**
   * Verifies the checksum of the whole record. Excludes the checksum, which is the last four bytes,
   * from later reads.
   */
  public ByteReader checkWhole() {
    need(4);
    end -= 4;
    int expected = BigEndian.getInt(buffer, end);
    if (Checksums.of(buffer, 0, end) != expected) {
      throw corrupt("checksum mismatch");
    }
    return this;
  }

  /**
   * Reads the checksum at the current position and verifies it over the bytes from {@code from} to
   * there.
   */
  public void checkFrom(int from) {
    int here = at;
    if (takeInt() != Checksums.of(buffer, from, here)) {
      throw corrupt("checksum mismatch");
    }
  }

  /** Reads one byte as a number from 0 to 255. */
  public int takeByte() {
    need(1);
    return buffer[at++] & 0xff;
  }

  public int takeInt() {
    need(4);
    at += 4;
    return BigEndian.getInt(buffer, at - 4);
  }

  public long takeLong() {
    need(8);
    at += 8;
    return BigEndian.getLong(buffer, at - 8);
  }

  public long takeVarint() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int b = takeByte();
      value |= (long) (b & 0x7f) << shift;
      if (b < 0x80) {
        return value;
      }
    }
    throw corrupt("varint too long at " + at);
  }

  /**
   * Reads a number of elements. Each element takes at least one byte, so a count above the
   * remaining length is corrupt.
   */
  public int takeCount() {
    long count = takeVarint();
    if (count < 0 || count > end - at) {
      throw corrupt(count + " elements in " + (end - at) + " bytes");
    }
    return (int) count;
  }

  public Bytes takeRaw(int length) {
    need(length);
    Bytes bytes = Bytes.wrap(Arrays.copyOfRange(buffer, at, at + length));
    at += length;
    return bytes;
  }

  public Bytes takeBytes() {
    return takeRaw(takeCount());
  }

  public Bytes takeRest() {
    return takeRaw(end - at);
  }

  public int position() {
    return at;
  }

  public boolean isDone() {
    return at == end;
  }
}
