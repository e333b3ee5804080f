package io.quorate.datamove.mirror;

import io.quorate.client.PutOptions;
import io.quorate.model.Batcher;
import io.quorate.model.Bytes;
import io.quorate.model.RequestLimits;
import java.util.List;
import java.util.Optional;

/**
 * A put or a deletion in the target of a mirror.
 *
 * @param value absent for a deletion
 */
record TargetWrite(Bytes key, Optional<Bytes> value, PutOptions options) {
  static TargetWrite put(Bytes key, Bytes value) {
    return new TargetWrite(key, Optional.of(value), PutOptions.DEFAULT);
  }

  static TargetWrite delete(Bytes key) {
    return new TargetWrite(key, Optional.empty(), PutOptions.DEFAULT);
  }

  /**
   * Divides writes into transactions that leave room for their conditions and a marker. A larger
   * write is alone.
   */
  static List<List<TargetWrite>> divide(List<TargetWrite> writes, RequestLimits limits) {
    // Below etcd's default limits.
    return Batcher.divide(
        writes,
        Math.max(1, Math.min(100, limits.txnOperations() - 1)),
        Math.min(512 << 10, limits.bytes() / 2),
        TargetWrite::bytes);
  }

  /** A condition names the key twice, and so does a deletion. */
  private int bytes() {
    return 64 + 3 * key.length() + value.orElse(key).length();
  }
}
