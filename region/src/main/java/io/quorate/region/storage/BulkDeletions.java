package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.Mutation;
import io.quorate.region.mvcc.BulkDeletion;
import io.quorate.region.mvcc.KeyWalk;
import io.quorate.region.mvcc.PendingVersions;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.format.RegionMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The bulk deletions of one {@link ApplySession}. Reads their keys again for the write, and writes their records in
 * parts. So the memory does not grow with the number of keys. Not thread-safe.
 */
final class BulkDeletions {
  private final SharedStore store;
  private final RegionId region;
  private final PendingVersions pending;
  private final long partBytes;

  /** For each deletion, the idempotency key that its tombstones carry. */
  private final List<IdempotencyKey> idempotencyKeys = new ArrayList<>(0);

  /** @param partBytes size of the records that are kept in memory */
  BulkDeletions(SharedStore store, RegionId region, PendingVersions pending, long partBytes) {
    this.partBytes = partBytes;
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
   * Writes the other records of the session and then those of all deletions, and removes their keys from the cache. The
   * region's write must have begun, so that no reader caches the keys again.
   */
  void write(WriteBatchEncoder others, RegionMeta.Position position) {
    StagedWrite write = new StagedWrite(store.database(), region, partBytes, others);
    ReplacedHeads replaced =
        new ReplacedHeads(store.database(), partBytes, store.database()::writeReplayable);
    for (int number = 0; number < idempotencyKeys.size(); number++) {
      add(write, replaced, number);
    }
    replaced.finish();
    write.commit(position);
  }

  private void add(StagedWrite write, ReplacedHeads replaced, int number) {
    VersionWrite versions = new VersionWrite(store);
    BulkDeletion deletion = pending.deletions().get(number);

    IdempotencyKey name = idempotencyKeys.get(number);
    int keys = 0;
    try (KeyWalk walk = pending.walkBefore(number)) {
      while (walk.next()) {
        if (walk.isLive()) {
          WriteBatchEncoder batch = write.next();
          Bytes key = walk.key();
          Version tombstone = Version.tombstone(deletion.revision(), deletion.firstSub() + keys++);
          Mutation mutation = new Mutation(key, tombstone, name);
          batch.put(
              store.database().changesId(),
              ChangeRecord.key(region, tombstone.modRevision(), tombstone.sub()),
              ChangeRecord.encode(mutation));
          Optional<Version> later = pending.writtenAfter(number, key);
          replaced.add(key, null);
          versions.add(batch, mutation, /* newest= */ later.isEmpty());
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
  private void detach(WriteBatchEncoder batch, Bytes key, Version deleted, Version last) {
    if (deleted.lease() != 0 && deleted.lease() != last.lease()) {
      batch.delete(store.database().leaseId(), LeaseColumnFamily.key(deleted.lease(), key));
    }
    if (deleted.ttlMillis() > 0 && last.ttlMillis() == 0) {
      batch.delete(store.database().leaseId(), LeaseColumnFamily.expiry(key));
    }
  }
}
