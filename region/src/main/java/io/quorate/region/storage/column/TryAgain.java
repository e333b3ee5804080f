package io.quorate.region.storage.column;

import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Retries a call that RocksDB has refused without effect because a memtable has changed meanwhile.
 */
final class TryAgain {
  static final int MAX_ATTEMPTS = 100;

  /** A call of RocksDB. */
  @FunctionalInterface
  interface Call {
    void run() throws RocksDBException;
  }

  private TryAgain() {}

  /** Throws every other failure at once, and the refusal after {@link #MAX_ATTEMPTS}. */
  static void retry(Call call) throws RocksDBException {
    for (int attempt = 1; ; attempt++) {
      try {
        call.run();
        return;
      } catch (RocksDBException e) {
        Status status = e.getStatus();
        if (status == null || status.getCode() != Status.Code.TryAgain || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }
}
