package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.raft.Membership;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.ForgetRollbacks;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RaiseEpoch;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.Result;
import io.quorate.region.command.Split;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.column.LockColumnFamilies;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.dedupe.DedupeStore;
import io.quorate.region.storage.format.MergeRecord;
import io.quorate.region.storage.format.PeerList;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.region.transaction.LockChange;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Applies log entries that change the region itself: its peers, its range and its GC safe point.
 * Each entry is one write. Used only on the region's apply thread.
 */
public final class RegionChanges {
  private static final Outcome OVER = new Outcome.Refused(
      Refusal.invalid("quorate: the region was merged into its left neighbour"));

  private final SharedStore store;
  private final RegionStore region;

  RegionChanges(SharedStore store, RegionStore region) {
    this.store = store;
    this.region = region;
  }

  /**
   * Applies a membership entry. Writes the peers and the applied position in one write, and
   * increases the membership epoch by one.
   *
   * @return whether the descriptor has changed; an entry that was applied before, or that changes
   *     no peer, has no effect
   */
  public boolean follow(long index, long term, Membership members) {
    return follow(index, term, members, RaiseEpoch.NONE);
  }

  /** Applies a membership entry and raises the epoch, in one write. */
  public boolean follow(long index, long term, Membership members, RaiseEpoch raise) {
    boolean[] changed = {false};
    region.whileAlive(() -> changed[0] = followAlone(index, term, members, raise));
    return changed[0];
  }

  private boolean followAlone(long index, long term, Membership members, RaiseEpoch raise) {
    RegionStore.State before = region.state();
    List<Peer> peers = PeerList.follow(before.descriptor().peers(), members);
    if (index <= before.position().index() || peers.equals(before.descriptor().peers())) {
      return false;
    }
    RegionEpoch epoch = before.descriptor().epoch();
    RegionDescriptor next = raise.judge(new RegionDescriptor(
        before.descriptor().id(),
        before.descriptor().range(),
        new RegionEpoch(epoch.version(), epoch.membership() + 1),
        peers));
    writeDescriptor(index, term, next);
    return true;
  }

  /** Applies an entry that only raises the epoch. */
  void raiseEpoch(long index, long term, RaiseEpoch raise) {
    region.whileAlive(() -> {
      if (index > region.appliedIndex()) {
        writeDescriptor(index, term, raise.judge(region.descriptor()));
      }
    });
  }

  private void writeDescriptor(long index, long term, RegionDescriptor next) {
    RegionStore.State before = region.state();
    RegionMeta.Position position =
        new RegionMeta.Position(index, term, before.position().lastRevision());
    try (WriteBatch batch = new WriteBatch()) {
      store.putDescriptor(batch, next);
      store.database().putMeta(batch, RegionMeta.APPLIED, next.id(), RegionMeta.position(position));
      if (next.epoch().version() == before.descriptor().epoch().version()) {
        store.database().writeReplayable(batch);
      } else {
        // Like a split or merge. Independent writes may rely on the versions of regions.
        store.database().write(batch);
      }
    }
    region.moveTo(new RegionStore.State(
        next, position, before.gcSafePoint(), before.merge(), before.grownAt(), before.locks()));
  }

  /**
   * Result of a split.
   *
   * @param outcome outcome of the entry
   * @param born new regions with a replica on this store
   */
  public record SplitResult(Outcome outcome, List<RegionStore> born) {}

  /**
   * Evaluates a split without applying it. A region cannot be split during a merge, or while a
   * range of it is deleted.
   */
  public Outcome judge(Split split) {
    RegionStore.State now = region.state();
    if (now.locks().hasRangeLocks()) {
      return new Outcome.Refused(
          Refusal.invalid("quorate: a range of the region is being deleted"));
    }
    if (split.startsNamespaces() && !isReservedRangeFree(now)) {
      return new Outcome.Refused(
          Refusal.invalid("quorate: the range for namespaces has keys or locks"));
    }
    return now.merge().isUnderWay()
        ? new Outcome.Refused(Refusal.invalid("quorate: the region is being merged"))
        : split.judge(now.descriptor());
  }

  private boolean isReservedRangeFree(RegionStore.State now) {
    KeyRange range =
        now.descriptor().range().intersect(KeyRange.of(NamespaceKeys.RESERVED, Bytes.EMPTY));
    long revision = now.position().lastRevision() + 1;
    MvccReader.Bounds bounds = new MvccReader.Bounds(Long.MAX_VALUE, /* cut= */ true);
    return now.locks().writes(range, 1).isEmpty()
        && now.locks().reads(range).isEmpty()
        && region.read(RangeQuery.of(range).withLimit(1), revision, 0, bounds)
            instanceof Outcome.Done done
        && done.result() instanceof Result.Found found
        && found.range().count() == 0;
  }

  /** Applies a merge step in one write. */
  public Outcome merge(long index, long term, MergeStep step) {
    Outcome[] outcome = {OVER};
    region.whileAlive(() -> outcome[0] = mergeAlone(index, term, step));
    return outcome[0];
  }

  private Outcome mergeAlone(long index, long term, MergeStep step) {
    RegionStore.State before = region.state();
    Outcome outcome = step.judge(index, before.descriptor(), before.merge());
    if (index <= before.position().index() || !(outcome instanceof Outcome.Merge done)) {
      return outcome;
    }
    if (!done.region().equals(before.descriptor())) {
      MergeState.Pending pending = before.merge().pending().orElseThrow();
      MergeWrite write = new MergeWrite(store, region, before, done.region(), pending, step);
      // Exclude garbage collection, whose checkpoint must describe either the old region or the
      // merged one.
      synchronized (region.guard().gcLock()) {
        region.guard().sequence().begin();
        region.moveTo(write.write(index, term));
        region.guard().sequence().end();
      }
      return new Outcome.Merge(done.region(), region.state().merge());
    }
    RegionMeta.Position position =
        new RegionMeta.Position(index, term, before.position().lastRevision());
    RegionId id = before.descriptor().id();
    try (WriteBatch batch = new WriteBatch()) {
      store.database().putMeta(batch, RegionMeta.MERGE, id, MergeRecord.encode(done.state()));
      store.database().putMeta(batch, RegionMeta.APPLIED, id, RegionMeta.position(position));
      store.database().write(batch);
    }
    region.moveTo(new RegionStore.State(
        before.descriptor(),
        position,
        before.gcSafePoint(),
        done.state(),
        before.grownAt(),
        before.locks()));
    return outcome;
  }

  /** Applies a split in one write. */
  public SplitResult split(long index, long term, Split split, SplitGroupSeeder seeds) {
    SplitResult[] splitResult = {new SplitResult(OVER, List.of())};
    region.whileAlive(() -> splitResult[0] = splitAlone(index, term, split, seeds));
    return splitResult[0];
  }

  private SplitResult splitAlone(long index, long term, Split split, SplitGroupSeeder seeds) {
    RegionStore.State before = region.state();
    Outcome outcome = judge(split);
    if (index <= before.position().index() || !(outcome instanceof Outcome.Split done)) {
      return new SplitResult(outcome, List.of());
    }
    SplitWrite write = new SplitWrite(store, seeds, before, done, region.index().stage());
    DataGuard guard = region.guard();
    synchronized (guard.gcLock()) {
      // Held until the state has moved: a snapshot could otherwise delete the keys of a new region
      // while readers still find them in this one.
      synchronized (store.arrivals()) {
        List<KeyRange> removed = write.findRemoved();
        Runnable apply = () -> {
          RegionStore.State after = write.write(index, term);
          region.counting().onSplit(write.children(), /* complete= */ removed.isEmpty());
          region.moveTo(after);
        };
        if (removed.isEmpty()) {
          // Ends the cache fills of readers that started before the split.
          guard.sequence().begin();
          apply.run();
          guard.sequence().end();
        } else {
          guard.remove(DataGuard.Remains.REPLICA, removed, apply::run);
        }
      }
    }
    return new SplitResult(outcome, write.children());
  }

  /**
   * Raises the GC safe point. From then on, reads below it are refused, and old versions may be
   * removed.
   */
  public void advanceGcSafePoint(long index, long term, AdvanceGcSafePoint entry) {
    region.whileAlive(() -> advanceGcSafePointAlone(index, term, entry));
  }

  /**
   * Removes old rollback records. Does nothing in a frozen region, whose neighbour may read them.
   */
  public void forgetRollbacks(long index, long term, ForgetRollbacks entry) {
    region.whileAlive(() -> {
      RegionStore.State before = region.state();
      if (before.merge().isFrozen() || index <= before.position().index()) {
        return;
      }
      RegionId id = before.descriptor().id();
      List<LockChange> changes = entry.judge(before.locks());
      RegionMeta.Position position =
          new RegionMeta.Position(index, term, before.position().lastRevision());
      WriteBatchEncoder batch = new WriteBatchEncoder(256);
      changes.forEach(change -> LockColumnFamilies.write(store.database(), batch, id, change));
      batch.put(
          store.database().metaId(),
          RegionMeta.key(RegionMeta.APPLIED, id),
          RegionMeta.position(position));
      store.database().writeReplayable(batch);
      before.locks().apply(changes);
      region.moveTo(before.at(position));
    });
  }

  private void advanceGcSafePointAlone(long index, long term, AdvanceGcSafePoint entry) {
    RegionStore.State before = region.state();
    if (before.merge().isFrozen()) {
      // The left region may already have read this safe point for the merge.
      return;
    }
    long gcSafePoint = entry.judge(
        before.gcSafePoint(), before.position().lastRevision(), before.locks().lowestCommit());
    if (index <= before.position().index()) {
      return;
    }
    RegionMeta.Position position =
        new RegionMeta.Position(index, term, before.position().lastRevision());
    RegionId id = before.descriptor().id();
    try (WriteBatch batch = new WriteBatch()) {
      store.database().putMeta(batch, RegionMeta.GC_SAFE_POINT, id, RegionMeta.number(gcSafePoint));
      store.database().putMeta(batch, RegionMeta.APPLIED, id, RegionMeta.position(position));
      LeaseColumnFamily.deleteEnded(store.database(), batch, id, gcSafePoint);
      DedupeStore.deleteExpired(
          store.database(),
          batch,
          before.descriptor().range(),
          IdempotencyKey.lastingHorizon(gcSafePoint));
      store.database().writeReplayable(batch);
    } catch (RocksDBException e) {
      throw StoreDatabase.failed("raising the GC safe point of region " + id, e);
    }
    region.moveTo(new RegionStore.State(
        before.descriptor(),
        position,
        gcSafePoint,
        before.merge(),
        before.grownAt(),
        before.locks()));
  }
}
