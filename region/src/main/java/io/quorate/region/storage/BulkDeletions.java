package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.Mutation;
import io.quorate.region.mvcc.BulkDeletion;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.PendingVersions;
import io.quorate.region.mvcc.Version;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.column.StoredLeases;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The bulk deletions of the last command of an {@link ApplySession}. Reads their keys again for the
 * write, and writes their records in parts. So the memory does not grow with the number of keys.
 * Not thread-safe.
 */
final class BulkDeletions {
  private final SharedStore store;
  private final RegionDescriptor region;
  private final PendingVersions pending;

  private final List<BulkDeletion> all = new ArrayList<>(0);

  /** The idempotency key that the tombstones carry. */
  private IdempotencyKey name = IdempotencyKey.NONE;

  /** Number of tombstones that the current deletion has written. */
  private int written;

  BulkDeletions(SharedStore store, RegionDescriptor region, PendingVersions pending) {
    this.store = store;
    this.region = region;
    this.pending = pending;
  }

  /**
   * Adds a deletion. That of a lease must be the only write of the session, since no read sees it
   * before the commit.
   */
  void add(BulkDeletion deletion, IdempotencyKey idempotencyKey) {
    if (!deletion.isOfLease()) {
      pending.add(deletion);
    }
    all.add(deletion);
    name = idempotencyKey.isPresent() ? idempotencyKey : IdempotencyKey.NONE;
  }

  List<BulkDeletion> all() {
    return Collections.unmodifiableList(all);
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /**
   * Adds the records of all deletions, and removes their keys from the cache. The region's write
   * must have begun, so that no reader caches the keys again.
   *
   * @param copyBytes size of the replaced versions that are kept in memory
   */
  void addTo(StagedWrite write, SessionVersions versions, long copyBytes) {
    ReplacedHeads replaced = versions.replacedHeads(copyBytes, store.database()::writeReplayable);
    for (int number = 0; number < all.size(); number++) {
      BulkDeletion deletion = all.get(number);
      written = 0;
      if (deletion.isOfLease()) {
        addLease(write, versions, replaced, deletion);
      } else {
        addRange(write, versions, replaced, number);
      }
      if (written != deletion.keys()) {
        throw new IllegalStateException("region " + region.id() + " counted " + deletion.keys()
            + " keys for the deletion at revision " + deletion.revision() + ", but found "
            + written);
      }
    }
    replaced.finish();
  }

  private void addRange(
      StagedWrite write, SessionVersions versions, ReplacedHeads replaced, int number) {
    try (KeyCursor scan = pending.scanBefore(number)) {
      while (scan.next()) {
        if (scan.isLive()) {
          WriteBatchEncoder batch = write.next();
          Bytes key = scan.key();
          Optional<Version> later = pending.writtenAfter(number, key);
          replaceUnlessListed(replaced, key);
          addTombstone(batch, versions, all.get(number), key, /* newest= */ later.isEmpty());
          detach(batch, key, scan.version(), later.orElse(Version.NONE));
        }
      }
    }
  }

  private void addLease(
      StagedWrite write, SessionVersions versions, ReplacedHeads replaced, BulkDeletion deletion) {
    new StoredLeases(store.database(), region)
        .visitKeys(deletion.lease(), deletion.range(), key -> {
          WriteBatchEncoder batch = write.next();
          Version newest = pending.head(key);
          if (newest.isLive() && newest.lease() == deletion.lease()) {
            replaceUnlessListed(replaced, key);
            addTombstone(batch, versions, deletion, key, /* newest= */ true);
          }
          batch.delete(store.database().leaseId(), LeaseColumnFamily.key(deletion.lease(), key));
          return true;
        });
  }

  /** The heads of the session's listed keys are replaced with these. */
  private void replaceUnlessListed(ReplacedHeads replaced, Bytes key) {
    if (!pending.keys().contains(key)) {
      replaced.add(key, null);
    }
  }

  private void addTombstone(
      WriteBatchEncoder batch,
      SessionVersions versions,
      BulkDeletion deletion,
      Bytes key,
      boolean newest) {
    Version tombstone = Version.tombstone(deletion.revision(), deletion.firstSub() + written++);
    Mutation mutation = new Mutation(key, tombstone, name);
    batch.put(
        store.database().changesId(),
        ChangeRecord.key(region.id(), tombstone.modRevision(), tombstone.sub()),
        ChangeRecord.encode(mutation));
    versions.add(batch, mutation, newest);
    store.cache().remove(key);
  }

  /**
   * Removes the index entries of a deleted version, except those that the key's last version has
   * written again.
   */
  private void detach(WriteBatchEncoder batch, Bytes key, Version deleted, Version last) {
    if (deleted.lease() != 0 && deleted.lease() != last.lease()) {
      batch.delete(store.database().leaseId(), LeaseColumnFamily.key(deleted.lease(), key));
    }
    if (deleted.ttlMillis() > 0 && last.ttlMillis() == 0) {
      batch.delete(store.database().leaseId(), LeaseColumnFamily.expiry(key));
    }
  }
}
