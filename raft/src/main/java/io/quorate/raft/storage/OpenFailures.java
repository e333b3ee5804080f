package io.quorate.raft.storage;

import java.nio.file.Path;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Detects and explains why a database cannot be opened. Stateless. */
final class OpenFailures {
  /** RocksDB has no status code for a locked directory, only these messages. */
  private static final List<String> LOCKED =
      List.of("While lock file", "lock hold by current process");

  private OpenFailures() {}

  /**
   * Rejects a database that has lost synced records. RocksDB truncates its write-ahead log at the first unreadable
   * record.
   */
  static void refuseLoss(Path directory, RocksDB db, long synced) {
    long readable = db.getLatestSequenceNumber();
    if (readable < synced) {
      throw new IllegalStateException(
          "the write-ahead log in " + directory
              + " is corrupt: it is readable up to record " + readable + ", but was synced up to "
              + synced
              + ". Acknowledged writes in between are lost on this disk: do not use this directory again. Start with an empty directory as a new member, which copies the data from the others");
    }
  }

  static String explain(Path directory, RocksDBException cause) {
    String message = String.valueOf(cause.getMessage());
    if (LOCKED.stream().anyMatch(message::startsWith)) {
      return "data directory " + directory + " is in use by another process";
    }
    return "database in " + directory + " cannot be opened: " + message;
  }
}
