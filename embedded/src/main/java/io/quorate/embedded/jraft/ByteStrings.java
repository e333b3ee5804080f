package io.quorate.embedded.jraft;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;

/**
 * Replaces jraft's {@code ZeroByteStringHelper} in the published jar. jraft has that class in
 * protobuf's package, which the module path does not allow. Called only by jraft.
 */
public final class ByteStrings {
  private ByteStrings() {}

  public static ByteString wrap(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  public static ByteString wrap(byte[] bytes, int offset, int length) {
    return UnsafeByteOperations.unsafeWrap(bytes, offset, length);
  }

  public static ByteString wrap(ByteBuffer bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  public static byte[] getByteArray(ByteString bytes) {
    return bytes.toByteArray();
  }
}
