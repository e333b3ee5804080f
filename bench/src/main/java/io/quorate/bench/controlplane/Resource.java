package io.quorate.bench.controlplane;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/**
 * A kind of object of Kubernetes, with a fixed number of names. An object is identified by its
 * number. Immutable.
 *
 * @param prefix of the keys; the number follows it with eight digits
 */
record Resource(String prefix, int objects, int valueBytes) {
  /** Keeps the numbers at the same length, so that the keys have their order. */
  private static final int FIRST_NUMBER = 10_000_000;

  static final int OBJECTS_MAX = 9 * FIRST_NUMBER;

  ByteString key(int object) {
    return ByteString.copyFromUtf8(prefix + (FIRST_NUMBER + object));
  }

  ByteString start() {
    return key(0);
  }

  /**
   * Returns the key after that of the last object. Objects of an earlier, larger run lie beyond it.
   */
  ByteString end() {
    return key(objects - 1).concat(ByteString.copyFrom(new byte[1]));
  }

  int object(ByteString key) {
    return Integer.parseInt(key.toStringUtf8().substring(prefix.length())) - FIRST_NUMBER;
  }

  /** Returns a value that cannot be compressed and starts with the time of its write. */
  ByteString value(long nowNanos, SplittableRandom random) {
    byte[] value = new byte[valueBytes];
    random.nextBytes(value);
    return UnsafeByteOperations.unsafeWrap(
        ByteBuffer.wrap(value).putLong(nowNanos).array());
  }

  static long writtenAt(ByteString value) {
    return value.substring(0, Long.BYTES).asReadOnlyByteBuffer().getLong();
  }
}
