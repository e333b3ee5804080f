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
import io.quorate.region.command.Erase;
import io.quorate.region.command.Import;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RaiseEpoch;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.Restore;
import io.quorate.region.command.codec.HintedCommands;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.lease.LeaseView;
import io.quorate.region.lease.PendingLeases;
import io.quorate.region.mvcc.BulkDeletion;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.PendingVersions;
import io.quorate.region.mvcc.Version;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.column.LockColumnFamilies;
import io.quorate.region.storage.column.StoredLeases;
import io.quorate.region.storage.dedupe.DedupeCache;
import io.quorate.region.storage.dedupe.DedupeStore;
import io.quorate.region.storage.dedupe.PendingDedupeEntries;
import io.quorate.region.storage.format.HeadHints;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.LockView;
import io.quorate.region.transaction.PendingLocks;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Applies committed commands in one write. Each sees the effects of earlier ones. Apply thread
 * only. Without {@link #commit()}, or the write of {@link #prepareCommit}, it has no effect.
 */
public final class ApplySession implements RegionView, AutoCloseable {
  /** Maximum size in bytes that is reserved for a write in advance. */
  private static final int MAX_GUESS = 64 << 20;

  private final SharedStore store;
  private final RegionStore region;
  private final RegionStore.State before;
  private final StoredVersions stored;
  private final PendingVersions pending;
  private final SessionChanges changes;
  private final List<AppliedRestore> restores = new ArrayList<>(0);
  private final BulkDeletions deletions;
  private final PendingLeases leases;
  private final PendingDedupeEntries dedupeEntries;
  private final PendingLocks locks;

  private final SessionPosition position;
  private final SessionBudget budget;

  /** Whether no command was applied yet. */
  private boolean fresh = true;

  private boolean committed;

  /** The keys of an {@link Erase}, which is the only command of its session. */
  private List<Bytes> erased = List.of();

  /** Rule version of the current entry. */
  private int ruleVersion = LogCommands.RULES;

  /** Whether all mutations so far come from imports and restores. */
  private boolean bulkLoad = true;

  ApplySession(
      SharedStore store,
      RegionStore region,
      RocksView stored,
      RegionStore.State before,
      SessionBudget budget) {
    this.budget = budget;
    this.store = store;
    this.region = region;
    this.stored = new StoredVersions(store.cache(), stored);

    this.before = before;
    this.pending = new PendingVersions(this.stored);
    this.changes = new SessionChanges(store, this.stored, pending);
    this.deletions = new BulkDeletions(store, before.descriptor(), pending);
    this.leases = new PendingLeases(new StoredLeases(store.database(), before.descriptor()));
    DedupeCache recent = region.summary().dedupeCache();
    recent.open(
        before.position().lastRevision(),
        before.descriptor().epoch().version(),
        () -> DedupeStore.newestRevision(store.database(), before.descriptor().range()));
    this.dedupeEntries = new PendingDedupeEntries(
        store.database(), store.idempotencyKeys(), before.descriptor().range(), recent, pending);
    this.locks = new PendingLocks(before.locks());
    this.position = new SessionPosition(before.descriptor().id(), before.position());
  }

  /**
   * Applies the commands of an entry.
   *
   * @return their outcomes, in order
   * @throws IllegalStateException if the entry was already applied, or exceeds the session's budget
   */
  public List<Outcome> apply(long entryIndex, long entryTerm, LogCommands commands) {
    List<Outcome> outcomes = applySome(entryIndex, entryTerm, commands, 0);
    if (outcomes.size() < commands.commands().size()) {
      throw new IllegalStateException("log entry " + entryIndex + " needs several writes");
    }
    position.complete(entryIndex, entryTerm);
    return outcomes;
  }

  /**
   * Applies commands of an entry until the session must write, and returns their outcomes. A new
   * session applies at least one. If some remain, the session must be committed, and a new one
   * continues.
   *
   * @param from number of the commands that earlier sessions have applied
   */
  List<Outcome> applyFrom(LogEntry entry, HintedCommands hinted, int from) {
    List<LoggedCommand> commands = hinted.entry().commands();
    if (from == 0) {
      acceptHints(hinted);
    }
    List<Outcome> outcomes = applySome(entry.index(), entry.term(), hinted.entry(), from);
    if (from + outcomes.size() == commands.size()) {
      position.complete(entry.index(), entry.term());
    } else if (!outcomes.isEmpty()) {
      position.pause(entry, from, from + outcomes.size());
    }
    return outcomes;
  }

  private void acceptHints(HintedCommands hinted) {
    stored.accept(
        HeadHints.decode(hinted.hints(), hinted.entry().commands()),
        region.summary().recentWrites(),
        pending);
  }

  private List<Outcome> applySome(long entryIndex, long entryTerm, LogCommands entry, int from) {
    if (committed) {
      throw new IllegalStateException("the session was already committed");
    }
    position.requireNew(entryIndex);
    leases.enter(entryTerm);
    ruleVersion = entry.ruleVersion();
    List<LoggedCommand> commands =
        entry.commands().subList(from, entry.commands().size());
    stored.prefetch(commands);
    List<Outcome> outcomes = new ArrayList<>(commands.size());
    for (LoggedCommand command : commands) {
      if (!fresh && mustWriteBefore(command)) {
        break;
      }
      ApplyResult result = command.apply(this, entryIndex);
      if (!fresh && !result.deletions().isEmpty() && result.deletions().get(0).isOfLease()) {
        break;
      }
      fresh = false;
      add(command, result);
      outcomes.add(result.outcome());
    }
    return outcomes;
  }

  /**
   * A duplicate is recognized by the stored records alone, so that the borders of batches do not
   * matter.
   */
  private boolean mustWriteBefore(LoggedCommand command) {
    return budget.isSpentInsideEntry()
        || command.command() instanceof Erase
        || (budget.isLimited() && dedupeEntries.isPending(command.idempotencyKey()));
  }

  private void add(LoggedCommand command, ApplyResult result) {
    addVersions(command, result);
    bulkLoad &= !result.writes()
        || command.command() instanceof Import
        || command.command() instanceof Restore;
    if (command.command() instanceof Restore restore && result.outcome() instanceof Outcome.Done) {
      restores.add(new AppliedRestore(restore, command.revision()));
    }
    if (command.command() instanceof Erase erase && result.outcome() instanceof Outcome.Done) {
      erased = erase.erased(this);
    }
    dedupeEntries.add(command, result);
    result.leases().forEach(leases::add);
    result.locks().forEach(change -> dedupeEntries.recordCommit(change, this));
    result.locks().forEach(locks::add);
    budget.add(command.command(), result);
    position.advance(command, result.outcome());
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
    changes.add(mutation, /* restored= */ command.command() instanceof Restore);
    pending.add(mutation.key(), mutation.version());
  }

  /**
   * Applies an entry that raises the region's epoch, in one write. The session must be new, and
   * cannot be used afterwards.
   */
  public void raiseEpoch(long entryIndex, long entryTerm, RaiseEpoch raise) {
    committed = true;
    region.changes().raiseEpoch(entryIndex, entryTerm, raise);
  }

  /** Returns all mutations of the session so far, in order. */
  public List<Mutation> mutations() {
    return changes.mutations();
  }

  /**
   * Returns the deletions whose keys are in no list of this session, see
   * {@link RegionView#writeBudget}.
   */
  public List<BulkDeletion> bulkDeletions() {
    return deletions.all();
  }

  /**
   * Returns the ranges with changes that are missing from the {@link #events}. Watchers must read
   * those from disk.
   */
  public List<KeyRange> unlistedChanges() {
    return deletions.isEmpty()
        ? changes.omitted()
        : Stream.concat(
                changes.omitted().stream(), deletions.all().stream().map(BulkDeletion::range))
            .toList();
  }

  /** Returns the mutations that are watch events. */
  public List<Mutation> events() {
    return changes.events();
  }

  /** Returns the versions before the {@link #events}. */
  public PreviousVersions previousVersions() {
    if (events().size() != mutations().size() || !deletions.isEmpty()) {
      return PreviousVersions.UNKNOWN;
    }
    return mutation -> {
      long revision = mutation.version().modRevision() - 1;
      Version added = pending.added(mutation.key(), revision);
      Version found = added != null ? added : stored.remembered(mutation.key());
      return found != null && found.modRevision() <= revision ? found : null;
    };
  }

  /** Returns the commands that wrote without events. */
  public List<AppliedRestore> restores() {
    return restores;
  }

  /** Returns the changes of leases that this region owns. */
  public List<LeaseChange.Owned> ownedLeases() {
    return leaseChanges(LeaseChange.Owned.class);
  }

  /** Returns the changes of the index of keys with a time to live, in order. */
  public List<LeaseChange.Expiry> expiries() {
    return leaseChanges(LeaseChange.Expiry.class);
  }

  private <T extends LeaseChange> List<T> leaseChanges(Class<T> kind) {
    List<T> changed = new ArrayList<>(0);
    for (LeaseChange change : leases.changes()) {
      if (kind.isInstance(change)) {
        changed.add(kind.cast(change));
      }
    }
    return changed;
  }

  /**
   * Writes all effects and the applied position in one write. Readers see them when the method
   * returns.
   */
  public void commit() {
    commit(() -> {});
  }

  /**
   * Commits like {@link #commit()}, for a region with watchers.
   *
   * @param shown runs before any lock is released; until then the locks keep the resolved revision
   *     below the new versions
   */
  public void commit(Runnable shown) {
    committed = true;
    region.whileAlive(this::writeAlone);
    finishCommit(shown);
  }

  private void writeAlone() {
    SessionVersions versions = new SessionVersions(store, region, stored, pending, mutations());
    Ingestion ingestion = store.ingestion();
    List<Mutation> sorted = ingestion != null && bulkLoad && deletions.isEmpty()
        ? versions.sortedForIngestion()
        : List.of();
    WriteBatchEncoder first = newBatch(/* ingested= */ !sorted.isEmpty());
    new ApplyWrite(region, first, () -> true, () -> updateMemory(versions), 0)
        .writeAlone(records -> {
          StagedWrite write =
              new StagedWrite(store.database(), descriptor().id(), budget.partBytes(), records);
          if (ingestion == null || sorted.isEmpty()) {
            versions.addTo(write);
          } else {
            versions.ingest(ingestion, sorted, write.current());
          }
          // After the versions: between two parts, a watcher may follow the change index to them.
          addRecords(write::next);
          versions.erase(erased, write.current());
          deletions.addTo(write, versions, budget.partBytes());
          versions.addCounters(write.current());
          position.write(store.database(), write.current());
          write.commit(position.get());
        });
  }

  /**
   * Returns the write that {@link #commit()} would make. If the caller makes it, it must call
   * {@link #finishCommit}. The session may be closed before both. It must have no
   * {@link #unlistedChanges}.
   */
  public SharedWrite prepareCommit() {
    if (!unlistedChanges().isEmpty() || !erased.isEmpty()) {
      throw new IllegalStateException("a command beyond the budget cannot share a write");
    }
    committed = true;
    SessionVersions versions = new SessionVersions(store, region, stored, pending, mutations());
    WriteBatchEncoder batch = newBatch(/* ingested= */ false);
    addRecords(() -> batch);
    versions.addTo(batch);
    versions.addCounters(batch);
    position.write(store.database(), batch);
    return new ApplyWrite(
        region, batch, versions::isValid, () -> updateMemory(versions), budget.retainedBytes());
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

  private void updateMemory(SessionVersions versions) {
    RegionMeta.Position after = position.get();
    ReplicaSummary summary = region.summary();
    boolean listed = deletions.isEmpty() && erased.isEmpty();
    if (events().size() == mutations().size() && listed) {
      summary.counts().applied(mutations(), after.lastRevision());
    } else {
      // Restored keys appear in the past, and the keys of a bulk deletion are not listed.
      summary.counts().reset(after.lastRevision());
    }
    versions.written(/* evict= */ bulkLoad || !unlistedChanges().isEmpty());
    erased.forEach(store.cache()::remove);
    if (listed) {
      summary.recentWrites().add(after.startedIndex(), pending.keys());
    } else {
      summary.recentWrites().reset(after.startedIndex());
    }
    dedupeEntries.written(after.lastRevision());
    if (changesLocks()) {
      region.limitSettledRevision(before.position().lastRevision());
    }
    summary.leases().add(leases.ownedGrowth());
    region.moveTo(before.at(after));
  }

  /** Records are encoded as bytes, so that one native call is enough. */
  private WriteBatchEncoder newBatch(boolean ingested) {
    long expected =
        ingested ? budget.listedBytes() / 4 : budget.listedBytes() + stored.valueBytes();
    return new WriteBatchEncoder(
        (int) (256 + Math.min(Math.min(expected, budget.partBytes()), MAX_GUESS)));
  }

  /** Adds the records of changes, leases, retries and locks. */
  private void addRecords(Supplier<WriteBatchEncoder> batch) {
    RegionId id = before.descriptor().id();
    changes.write(id, batch);
    for (LeaseChange change : leases.changes()) {
      LeaseColumnFamily.write(store.database(), batch.get(), before.descriptor(), change);
    }
    dedupeEntries.write(batch.get());
    for (LockChange change : locks.changes()) {
      LockColumnFamilies.write(store.database(), batch.get(), id, change);
    }
  }

  @Override
  public long writeBudget() {
    return budget.writeBytes();
  }

  @Override
  public long resultBudget() {
    return budget.resultBytes();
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

  @Override
  public boolean isFrozen() {
    return before.merge().isFrozen();
  }

  @Override
  public long lastRevision() {
    return position.lastRevision();
  }

  @Override
  public Version newest(Bytes key) {
    return pending.newest(key);
  }

  @Override
  public int ruleVersion() {
    return ruleVersion;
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
  public KeyCursor keyCursor(KeyRange range, long revision, boolean values) {
    return pending.keyCursor(range, revision, values);
  }

  @Override
  public KeyCursor scanReverse(KeyRange range, long revision, boolean values) {
    return pending.scanReverse(range, revision, values);
  }

  /** Has no effect: a session holds no resources. */
  @Override
  public void close() {}
}
