package io.quorate.datamove.mirror;

import io.quorate.client.backup.BackupException;
import io.quorate.model.Batcher;
import io.quorate.model.Bytes;
import io.quorate.model.RequestLimits;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Divides writes into transactions. Stateless. */
final class Chunks {
  /** Below etcd's default limit of operations in a transaction. */
  private static final int MAX_WRITES = 100;

  /** Well below the default limit of a request. */
  private static final int MAX_BYTES = 512 << 10;

  private Chunks() {}

  /**
   * Returns the writes in chunks of limited size. One write that exceeds the limit alone is a chunk
   * of its own.
   */
  static List<List<Map.Entry<Bytes, Optional<MirrorTarget.Value>>>> of(
      Map<Bytes, Optional<MirrorTarget.Value>> writes, RequestLimits target) {
    return Batcher.divide(
        writes.entrySet(),
        Math.min(MAX_WRITES, target.txnOperations()),
        Math.min(MAX_BYTES, target.bytes() / 2),
        Chunks::bytes);
  }

  /**
   * Returns the size of a write in bytes, with a margin for the message around it. A deletion names
   * its key twice.
   */
  private static int bytes(Map.Entry<Bytes, Optional<MirrorTarget.Value>> write) {
    return 32
        + write.getKey().length()
        + write
            .getValue()
            .map(value -> value.bytes().length())
            .orElse(write.getKey().length());
  }

  /**
   * Returns the failure of a mirror that lost its lock around a write without the lock's condition.
   */
  static BackupException unfenced(Bytes key) {
    return new BackupException(
        "the mirror lost its lock while it wrote the large value of key " + key
            + ", and may have overwritten a later one: write this key again in the source, and start the mirror again");
  }
}
