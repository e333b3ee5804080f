package io.quorate.soak.lease;

import io.quorate.model.Bytes;
import io.quorate.soak.load.LoadKeys;
import java.nio.ByteBuffer;
import java.util.Random;

/** Creates lease ids and finds their owner regions. Stateless. */
final class LeaseIds {
  private LeaseIds() {}

  /** Returns the key that determines the lease owner region. */
  static Bytes ownerKey(long lease) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(lease).array());
  }

  /**
   * Returns a random lease id whose owner region contains keys of the load. Splits and moves of
   * these regions then affect the lease.
   */
  static long among(LoadKeys keys, Random random) {
    byte first = keys.bytes(random.nextInt(keys.count())).toByteArray()[0];
    ByteBuffer id = ByteBuffer.allocate(Long.BYTES);
    byte[] rest = new byte[Long.BYTES];
    random.nextBytes(rest);
    rest[0] = first;
    return id.put(rest).getLong(0);
  }
}
