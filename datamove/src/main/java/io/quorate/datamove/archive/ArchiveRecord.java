package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.watch.WatchEvent;
import io.quorate.model.Bytes;

/**
 * Records of an archive's change files, in the form of keys so that they are stored in the blocks
 * of backups. A put is its version of the key. A deletion has version 0. Checkpoints and the
 * records of leases have an empty key, which no user key has. Pure.
 */
final class ArchiveRecord {
  /** Time of a checkpoint that was written while the archive was behind the cluster. */
  static final long UNKNOWN_TIME = Long.MAX_VALUE;

  private static final long CHECKPOINT = -1;

  private ArchiveRecord() {}

  static KeyValue change(WatchEvent event) {
    return event.type() == WatchEvent.Type.PUT
        ? event.kv()
        : new KeyValue(event.key(), Bytes.EMPTY, 0, event.revision(), 0, 0);
  }

  /**
   * Returns a record that says that all changes up to a revision precede it.
   *
   * @param millis wall clock, by which people find a revision
   */
  static KeyValue checkpoint(long revision, long millis) {
    return new KeyValue(Bytes.EMPTY, Bytes.EMPTY, millis, revision, CHECKPOINT, 0);
  }

  static boolean isChange(KeyValue record) {
    return !record.key().isEmpty();
  }

  static boolean isCheckpoint(KeyValue record) {
    return record.key().isEmpty() && record.version() == CHECKPOINT;
  }

  /** Returns the time of a checkpoint in milliseconds. */
  static long millis(KeyValue checkpoint) {
    return checkpoint.createRevision();
  }
}
