package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.Keyspace;
import io.quorate.model.RegionId;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.Mutation;
import io.quorate.region.mvcc.BulkDeletion;
import io.quorate.region.mvcc.KeyWalk;
import io.quorate.region.mvcc.PendingVersions;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.Head;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The bulk deletions of one {@link ApplySession}. Reads their keys again for the write, and passes each record directly to
 * RocksDB's native batch. So the heap does not grow with the number of keys. Not thread-safe.
 */
final class BulkDeletions {
  private final SharedStore store;
  private final RegionId region;
  private final PendingVersions pending;

  /** For each deletion, the idempotency key that its tombstones carry. */
  private final List<IdempotencyKey> idempotencyKeys = new ArrayList<>(0);

  BulkDeletions(SharedStore store, RegionId region, PendingVersions pending) {
    this.store = store;
    this.region = region;
    this.pending = pending;
  }

  void add(BulkDeletion deletion, IdempotencyKey idempotencyKey) {
    pending.add(deletion);
    idempotencyKeys.add(idempotencyKey.isPresent() ? idempotencyKey : IdempotencyKey.NONE);
  }

  boolean isEmpty() {
    return idempotencyKeys.isEmpty();
  }

  /** Returns whether a deletion has detached the key from the lease, and no later put has attached it again. */
  boolean isDetached(long lease, Bytes key) {
    return !isEmpty()
        && pending.deletedInBulk(key).stream().anyMatch(version -> version.lease() == lease)
        && pending.at(key, VersionSource.NEWEST).lease() != lease;
  }

  /**
   * Adds the records of all deletions after the other records of the session, and removes their keys from the cache. The
   * region's write must have begun, so that no reader caches the keys again.
   */
  void write(WriteBatch batch) {
    for (int number = 0; number < idempotencyKeys.size(); number++) {
      try {
        write(batch, number);
      } catch (RocksDBException e) {
        throw StoreDatabase.failed("deleting a range of region " + region, e);
      }
    }
  }

  private void write(WriteBatch batch, int number) throws RocksDBException {
    BulkDeletion deletion = pending.deletions().get(number);
    ColumnFamilyHandle changes = store.database().family(StoreDatabase.CHANGES);
    IdempotencyKey name = idempotencyKeys.get(number);
    int keys = 0;
    try (KeyWalk walk = pending.walkBefore(number)) {
      while (walk.next()) {
        if (walk.isLive()) {
          Bytes key = walk.key();
          Version tombstone = Version.tombstone(deletion.revision(), deletion.firstSub() + keys++);
          batch.put(
              store.database().data(),
              VersionKey.encode(Keyspace.USER, key, tombstone),
              VersionRecord.encode(tombstone, name.client(), name.sequence()));
          batch.put(
              changes,
              ChangeRecord.key(region, tombstone.modRevision(), tombstone.sub()),
              ChangeRecord.encode(new Mutation(key, tombstone)));
          Optional<Version> later = pending.writtenAfter(number, key);
          HeadIndex heads = store.database().heads();
          if (heads != null && later.isEmpty()) {
            heads.put(batch, key, Head.of(tombstone));
          }
          detach(batch, key, walk.version(), later.orElse(tombstone));
          store.cache().remove(key);
        }
      }
    }
    if (keys != deletion.keys()) {
      throw new IllegalStateException("region " + region + " counted " + deletion.keys()
          + " keys for the deletion at revision " + deletion.revision() + ", but found " + keys);
    }
  }

  /** Removes the index entries of a deleted version, except those that the key's last version has written again. */
  private void detach(WriteBatch batch, Bytes key, Version deleted, Version last)
      throws RocksDBException {
    if (deleted.lease() != 0 && deleted.lease() != last.lease()) {
      batch.delete(
          store.database().family(StoreDatabase.LEASE),
          LeaseColumnFamily.key(deleted.lease(), key));
    }
    if (deleted.ttlMillis() > 0 && last.ttlMillis() == 0) {
      batch.delete(store.database().family(StoreDatabase.LEASE), LeaseColumnFamily.expiry(key));
    }
  }
}
