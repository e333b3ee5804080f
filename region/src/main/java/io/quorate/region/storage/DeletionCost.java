package io.quorate.region.storage;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Operation;
import io.quorate.region.command.Txn;
import io.quorate.region.command.lease.ExpireKeys;
import io.quorate.region.command.lease.LeaseKeyCommand;
import io.quorate.region.command.txn.OnePhaseCommit;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.Head;
import io.quorate.region.transaction.ReadWriteSet;

/**
 * Estimates the disk space that a deletion takes until garbage collection: its tombstones, and the
 * copies of short values. Not thread-safe. Blocks on disk I/O. Used once.
 *
 * @hidden
 */
@Internal
public final class DeletionCost {
  /** Upper bound for a key of a usual length. */
  public static final int MAX_KEY_BYTES = Head.MAX_IN_PLACE_BYTES + 512;

  /** A range with more keys is estimated by the size of its files. */
  private static final int COUNTED_KEYS = 1024;

  /**
   * The files may be compressed, and short keys need more for their tombstones than for themselves.
   */
  public static final int FILE_FACTOR = 2;

  private final RegionStore region;
  private final VersionSource versions;
  private final StoreDatabase database;
  private final long limit;
  private long bytes;

  DeletionCost(RegionStore region, VersionSource versions, StoreDatabase database, long limit) {
    this.versions = versions;
    this.database = database;
    this.region = region;
    this.limit = limit;
  }

  /**
   * Returns the cost of the command in the current state, or any number above the limit. 0 if it
   * deletes nothing.
   */
  long of(Command command) {
    switch (command) {
      case LeaseKeyCommand.DeleteKeys lease ->
        region.leases().visitKeys(lease.id(), region.descriptor().range(), this::addKey);
      case ExpireKeys expired -> expired.routes().forEach(this::addKey);
      case Prewrite prewrite -> add(prewrite.what());
      case OnePhaseCommit commit -> add(commit.what());
      default -> add(command);
    }
    return bytes;
  }

  private void add(ReadWriteSet what) {
    what.writes().stream()
        .filter(write -> write.intent().delete())
        .forEach(write -> addRange(write.keys()));
  }

  private void add(Operation operation) {
    if (operation instanceof DeleteRange delete) {
      addRange(delete.range());
    } else if (operation instanceof Txn txn) {
      txn.success().forEach(this::add);
      txn.failure().forEach(this::add);
    }
  }

  private void addRange(KeyRange range) {
    if (range.isEmpty() || bytes > limit) {
      return;
    }
    if (range.isSingle()) {
      addKey(range.start());
      return;
    }
    try (KeyCursor scan = versions.keyCursor(range, VersionSource.NEWEST, /* values= */ false)) {
      for (int seen = 0; bytes <= limit && scan.next(); seen++) {
        if (seen == COUNTED_KEYS) {
          bytes += FILE_FACTOR * database.newestBytes(KeyRange.of(scan.key(), range.end()));
          return;
        }
        addKey(scan.key());
      }
    }
  }

  /** Returns whether the limit is not exceeded yet. */
  private boolean addKey(Bytes key) {
    Version head = region.head(key);
    if (head.isLive()) {
      int length = head.value().length();
      bytes += Mutation.weight(key) + (length <= Head.MAX_IN_PLACE_BYTES ? length : 0);
    }
    return bytes <= limit;
  }
}
