package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.LogEntry;
import io.quorate.raft.storage.SharedWrite;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.DedupeView;
import io.quorate.region.command.Import;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RaiseEpoch;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.Restore;
import io.quorate.region.command.codec.HintedCommands;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.lease.LeaseView;
import io.quorate.region.lease.PendingLeases;
import io.quorate.region.mvcc.BulkDeletion;
import io.quorate.region.mvcc.KeyWalk;
import io.quorate.region.mvcc.PendingVersions;
import io.quorate.region.mvcc.Version;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.column.LockColumnFamilies;
import io.quorate.region.storage.column.StoredLeases;
import io.quorate.region.storage.dedupe.DedupeCache;
import io.quorate.region.storage.dedupe.PendingDedupeEntries;
import io.quorate.region.storage.format.HeadHints;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.LockView;
import io.quorate.region.transaction.PendingLocks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Applies a batch of committed entries in one write. Each entry sees the effects of earlier ones. Apply thread only.
 * Without {@link #commit()}, or the write of {@link #prepareCommit}, it has no effect.
 */
public final class ApplySession implements RegionView, AutoCloseable {
  /** Maximum size in bytes that is reserved for a write in advance. */
  private static final int MAX_GUESS = 64 << 20;

  private final SharedStore store;
  private final RegionStore region;
  private final RegionStore.State before;
  private final StoredVersions stored;
  private final PendingVersions pending;
  private final List<Mutation> mutations = new ArrayList<>();
  /** Mutations that are watch events: all except those restored from a backup. */
  private final List<Mutation> events = new ArrayList<>();

  /** For each mutation that is a put, the version that it replaces, if the change index records them. */
  private final List<Version> replaced = new ArrayList<>();

  private final boolean recordsReplaced;
  private final List<AppliedRestore> restores = new ArrayList<>(0);
  private final BulkDeletions deletions;
  private final PendingLeases leases;
  private final PendingDedupeEntries dedupeEntries;
  private final PendingLocks locks;

  private long index;
  private long term;
  private long lastRevision;
  private long bytes;
  private long deletionBudget;
  private boolean committed;

  /** Whether all mutations so far come from imports and restores. */
  private boolean bulkLoad = true;

  ApplySession(
      SharedStore store,
      RegionStore region,
      RocksView stored,
      RegionStore.State before,
      long deletionBudget) {
    this.deletionBudget = deletionBudget;
    this.store = store;
    this.region = region;
    this.stored = new StoredVersions(store.cache(), stored);
    this.recordsReplaced = store.database().heads() != null;
    this.before = before;
    this.pending = new PendingVersions(this.stored);
    this.deletions =
        new BulkDeletions(store, before.descriptor().id(), pending, deletionBudget / 4);
    this.leases = new PendingLeases(
        new StoredLeases(store.database(), before.descriptor()), deletions::isDetached);
    DedupeCache recent = region.dedupeCache();
    recent.open(before.position().lastRevision(), before.descriptor().epoch().version());
    this.dedupeEntries = new PendingDedupeEntries(
        store.database(), store.idempotencyKeys(), before.descriptor().range(), recent, pending);
    this.locks = new PendingLocks(before.locks());
    this.index = before.position().index();
    this.term = before.position().term();
    this.lastRevision = before.position().lastRevision();
  }

  /** Decodes and applies an entry. */
  public List<Outcome> applyEntry(LogEntry entry) {
    HintedCommands hinted = LogCodec.decodeHinted(entry.data().unsafeArray());
    stored.accept(
        HeadHints.decode(hinted.hints(), hinted.entry().commands()),
        region.recentWrites(),
        pending);
    return apply(entry.index(), entry.term(), hinted.entry());
  }

  /**
   * Applies the commands of an entry.
   *
   * @return their outcomes, in order
   * @throws IllegalStateException if the entry was already applied
   */
  public List<Outcome> apply(long entryIndex, long entryTerm, LogCommands commands) {
    if (committed) {
      throw new IllegalStateException("the session was already committed");
    }
    if (entryIndex <= index) {
      throw new IllegalStateException("region " + before.descriptor().id()
          + " cannot apply log entry " + entryIndex + " after " + index);
    }
    index = entryIndex;
    term = entryTerm;
    leases.enter(entryTerm);
    stored.prefetch(commands.commands());
    List<Outcome> outcomes = new ArrayList<>(commands.commands().size());
    for (LoggedCommand loggedCommand : commands.commands()) {
      ApplyResult applyResult = loggedCommand.apply(this, entryIndex);
      addVersions(loggedCommand, applyResult);
      bulkLoad &= !applyResult.writes()
          || loggedCommand.command() instanceof Import
          || loggedCommand.command() instanceof Restore;
      if (loggedCommand.command() instanceof Restore restore
          && applyResult.outcome() instanceof Outcome.Done) {
        restores.add(new AppliedRestore(restore, loggedCommand.revision()));
      }
      dedupeEntries.add(loggedCommand, applyResult);
      applyResult.leases().forEach(leases::add);
      applyResult.locks().forEach(change -> dedupeEntries.noteCommit(change, locks));
      applyResult.locks().forEach(locks::add);
      bytes += 100L * applyResult.leases().size() + 200L * applyResult.locks().size();
      // A response shows the state at its revision, so no later command may be applied at or below
      // it. A transaction commits at its own revision, which may be smaller than the last one. If
      // it is greater, it was still assigned before the revisions of all later commands.
      if (applyResult.outcome() instanceof Outcome.Done done) {
        lastRevision = Math.max(lastRevision, Math.max(loggedCommand.revision(), done.revision()));
      } else if (applyResult.outcome() instanceof Outcome.Forgotten forgotten) {
        // Replicas of older builds can still repeat the response of a write at the GC safe point.
        lastRevision = Math.max(lastRevision, forgotten.newest());
      }
      outcomes.add(applyResult.outcome());
    }
    return outcomes;
  }

  /** Adds the mutations and bulk deletions of a command in the order of their sub-revisions. */
  private void addVersions(LoggedCommand command, ApplyResult result) {
    List<Mutation> listed = result.mutations();
    int next = 0;
    for (BulkDeletion deletion : result.deletions()) {
      while (next < listed.size() && listed.get(next).version().sub() < deletion.firstSub()) {
        add(command, listed.get(next++));
      }
      deletions.add(deletion, command.idempotencyKey());
    }
    while (next < listed.size()) {
      add(command, listed.get(next++));
    }
  }

  private void add(LoggedCommand command, Mutation mutation) {
    boolean live = mutation.version().isLive();
    replaced.add(recordsReplaced && live ? pending.head(mutation.key()) : Version.NONE);
    pending.add(mutation.key(), mutation.version());
    mutations.add(mutation);
    if (!(command.command() instanceof Restore)) {
      events.add(mutation);
    }
    bytes += Mutation.weight(mutation.key()) + mutation.version().value().length();
    deletionBudget -= live ? 0 : Mutation.weight(mutation.key());
  }

  /**
   * Applies an entry that raises the region's epoch, in one write. The session must be new, and cannot be used
   * afterwards.
   */
  public void raiseEpoch(long entryIndex, long entryTerm, RaiseEpoch raise) {
    committed = true;
    region.whileAlive(
        () -> EpochWrite.write(store.database(), region, entryIndex, entryTerm, raise));
  }

  /** Returns all mutations of the session so far, in order. */
  public List<Mutation> mutations() {
    return Collections.unmodifiableList(mutations);
  }

  /** Returns the deletions whose keys are in no list of this session, see {@link RegionStore#begin(long)}. */
  public List<BulkDeletion> bulkDeletions() {
    return pending.deletions();
  }

  /** Returns the mutations that are watch events. */
  public List<Mutation> events() {
    return Collections.unmodifiableList(events);
  }

  /** Returns the commands that wrote without events. */
  public List<AppliedRestore> restores() {
    return restores;
  }

  /** Returns the changes of leases that this region owns. */
  public List<LeaseChange.Home> ownedLeases() {
    List<LeaseChange.Home> changed = new ArrayList<>(0);
    for (LeaseChange change : leases.changes()) {
      if (change instanceof LeaseChange.Home ownerChange) {
        changed.add(ownerChange);
      }
    }
    return changed;
  }

  /** @deprecated use {@link #ownedLeases} */
  @Deprecated
  public List<LeaseChange.Home> homes() {
    return ownedLeases();
  }

  /** Returns the changes of the index of keys with a time to live, in order. */
  public List<LeaseChange.Expiry> expiries() {
    List<LeaseChange.Expiry> changed = new ArrayList<>(0);
    for (LeaseChange change : leases.changes()) {
      if (change instanceof LeaseChange.Expiry expiry) {
        changed.add(expiry);
      }
    }
    return changed;
  }

  /** Writes all effects and the applied position in one write. Readers see them when the method returns. */
  public void commit() {
    commit(() -> {});
  }

  /**
   * Commits like {@link #commit()}, for a region with watchers.
   *
   * @param shown runs before any lock is released; until then the locks keep the resolved revision below the new
   *     versions
   */
  public void commit(Runnable shown) {
    committed = true;
    region.whileAlive(this::writeAlone);
    finishCommit(shown);
  }

  private void writeAlone() {
    SessionVersions versions = new SessionVersions(store, region, stored, pending, mutations);
    Ingestion ingestion = store.ingestion();
    List<Mutation> sorted = ingestion != null && bulkLoad && deletions.isEmpty()
        ? versions.sortedForIngestion()
        : List.of();
    WriteBatchEncoder batch = records(/* ingested= */ !sorted.isEmpty());
    new ApplyWrite(region, batch, () -> true, () -> updateMemory(versions)).writeAlone(records -> {
      if (ingestion == null || sorted.isEmpty()) {
        versions.addTo(records, /* owned= */ true);
      } else {
        versions.ingest(ingestion, sorted, records);
      }
      deletions.write(records, position());
    });
  }

  /**
   * Returns the write that {@link #commit()} would make. If the caller makes it, it must call {@link #finishCommit}. The
   * session may be closed before both. It must have no {@link #bulkDeletions}.
   */
  public SharedWrite prepareCommit() {
    if (!deletions.isEmpty()) {
      throw new IllegalStateException("a bulk deletion cannot share a write");
    }
    committed = true;
    SessionVersions versions = new SessionVersions(store, region, stored, pending, mutations);
    WriteBatchEncoder batch = records(/* ingested= */ false);
    versions.addTo(batch, /* owned= */ false);
    return new ApplyWrite(region, batch, versions::isValid, () -> updateMemory(versions));
  }

  /** Completes a commit after its write, see {@link #commit(Runnable)}. */
  public void finishCommit(Runnable shown) {
    shown.run();
    before.locks().apply(locks.changes());
    if (changesLocks()) {
      region.limitSettledRevision(Long.MAX_VALUE);
    }
  }

  /** Returns whether the session changes locks or records of transactions. */
  public boolean changesLocks() {
    return !locks.changes().isEmpty();
  }

  /** Returns the changes of locks and transaction records, in order. */
  public List<LockChange> lockChanges() {
    return locks.changes();
  }

  private RegionMeta.Position position() {
    return new RegionMeta.Position(index, term, lastRevision);
  }

  private void updateMemory(SessionVersions versions) {
    if (events.size() == mutations.size() && deletions.isEmpty()) {
      region.counts().applied(mutations, lastRevision);
    } else {
      // Restored keys appear in the past, and the keys of a bulk deletion are not listed.
      region.counts().reset(lastRevision);
    }
    versions.written(/* evict= */ bulkLoad || !deletions.isEmpty());
    if (deletions.isEmpty()) {
      region.recentWrites().add(index, pending.keys());
    } else {
      region.recentWrites().reset(index);
    }
    dedupeEntries.written(lastRevision);
    if (changesLocks()) {
      region.limitSettledRevision(before.position().lastRevision());
    }
    region.moveTo(before.at(position()));
  }

  /** Encodes everything except the versions as bytes, so that one native call is enough. */
  private WriteBatchEncoder records(boolean ingested) {
    RegionId id = before.descriptor().id();
    WriteBatchEncoder batch = new WriteBatchEncoder(
        (int) Math.min(256 + (ingested ? bytes / 4 : bytes + stored.valueBytes()), MAX_GUESS));
    for (int i = 0; i < mutations.size(); i++) {
      Mutation mutation = mutations.get(i);
      Version version = mutation.version();

      batch.put(
          store.database().changesId(),
          ChangeRecord.key(id, version.modRevision(), version.sub()),
          recordsReplaced && version.isLive()
              ? ChangeRecord.encode(mutation, replaced.get(i))
              : ChangeRecord.encode(mutation));
    }
    for (LeaseChange change : leases.changes()) {
      LeaseColumnFamily.write(store.database(), batch, before.descriptor(), change);
    }

    dedupeEntries.write(batch);
    for (LockChange change : locks.changes()) {
      LockColumnFamilies.write(store.database(), batch, id, change);
    }
    batch.put(
        store.database().metaId(),
        RegionMeta.key(RegionMeta.APPLIED, id),
        RegionMeta.position(position()));
    return batch;
  }

  @Override
  public long deletionBudget() {
    return deletionBudget;
  }

  @Override
  public DedupeView past() {
    return dedupeEntries;
  }

  @Override
  public LeaseView leases() {
    return leases;
  }

  @Override
  public LockView locks() {
    return locks;
  }

  @Override
  public RegionDescriptor descriptor() {
    return before.descriptor();
  }

  @Override
  public long gcSafePoint() {
    return before.gcSafePoint();
  }

  /** @deprecated use {@link #gcSafePoint} */
  @Deprecated
  @Override
  public long floor() {
    return gcSafePoint();
  }

  @Override
  public boolean isFrozen() {
    return before.merge().isFrozen();
  }

  @Override
  public long lastRevision() {
    return lastRevision;
  }

  /** @deprecated use {@link #lastRevision} */
  @Deprecated
  @Override
  public long lastStamp() {
    return lastRevision();
  }

  @Override
  public Version newest(Bytes key) {
    return pending.newest(key);
  }

  @Override
  public Version head(Bytes key) {
    return pending.head(key);
  }

  @Override
  public Version at(Bytes key, long revision) {
    return pending.at(key, revision);
  }

  @Override
  public KeyWalk walk(KeyRange range, long revision, boolean values) {
    return pending.walk(range, revision, values);
  }

  /** Has no effect: a session holds no resources. */
  @Override
  public void close() {}
}
