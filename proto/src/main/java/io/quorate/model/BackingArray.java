package io.quorate.model;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the array of a large {@link ByteString}, so that a value is on the heap once. Neither side
 * ever changes it.
 */
final class BackingArray extends ByteOutput {
  /** Below this size a copy is cheaper. */
  private static final int LEAST_BYTES = 16 << 10;

  private final int size;
  private byte @Nullable [] whole;

  private BackingArray(int size) {
    this.size = size;
  }

  /** Returns the array that holds exactly these bytes, or else a copy. It must not be modified. */
  static byte[] orCopy(ByteString bytes) {
    if (bytes.size() < LEAST_BYTES) {
      return bytes.toByteArray();
    }
    BackingArray output = new BackingArray(bytes.size());
    try {
      UnsafeByteOperations.unsafeWriteTo(bytes, output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return output.whole == null ? bytes.toByteArray() : output.whole;
  }

  /** Only lazy writes promise that the array stays as it is. */
  @Override
  public void writeLazy(byte[] value, int offset, int length) {
    if (length == size && value.length == size) {
      whole = value;
    }
  }

  @Override
  public void writeLazy(ByteBuffer value) {}

  @Override
  public void write(byte value) {}

  @Override
  public void write(byte[] value, int offset, int length) {}

  @Override
  public void write(ByteBuffer value) {}
}
