package io.quorate.client.lease;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.ByteBuffer;

/**
 * Maps lease ids to keys, which determine their owner regions: eight bytes, most significant first.
 * Stateless.
 */
final class LeaseKeys {
  /** The range of all leases. */
  static final KeyRange ALL = KeyRange.ALL;

  private LeaseKeys() {}

  static Bytes of(long id) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(id).array());
  }
}
