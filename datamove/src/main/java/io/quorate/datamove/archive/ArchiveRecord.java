package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.watch.WatchEvent;
import io.quorate.model.Bytes;

/**
 * Records of an archive's change files, in the form of keys so that they are stored in the blocks of backups. A put is
 * its version of the key. A deletion has version 0. Other records have an empty key, which no user key has. Pure.
 */
final class ArchiveRecord {
  private static final long CHECKPOINT = -1;
  private static final long LEASE = -2;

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

  /** Returns a record of the time to live with which a lease was granted; 0 if the lease has ended. */
  static KeyValue lease(long id, long ttlSeconds) {
    return new KeyValue(Bytes.EMPTY, Bytes.EMPTY, ttlSeconds, 0, LEASE, id);
  }

  static boolean isChange(KeyValue record) {
    return !record.key().isEmpty();
  }

  static boolean isDelete(KeyValue record) {
    return record.version() == 0;
  }

  static boolean isCheckpoint(KeyValue record) {
    return record.key().isEmpty() && record.version() == CHECKPOINT;
  }

  static boolean isLease(KeyValue record) {
    return record.key().isEmpty() && record.version() == LEASE;
  }

  /** Returns the time of a checkpoint in milliseconds. */
  static long millis(KeyValue checkpoint) {
    return checkpoint.createRevision();
  }

  /** Returns the time to live of a lease record. */
  static long ttlSeconds(KeyValue lease) {
    return lease.createRevision();
  }
}
