package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.command.Command;
import io.quorate.region.command.ComputeChecksum;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.lease.LeaseView;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.mvcc.Version;
import io.quorate.region.storage.DataGuard.Remains;
import io.quorate.region.storage.column.NewestReader;
import io.quorate.region.storage.column.StoredLeases;
import io.quorate.region.storage.column.VersionLengths;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.region.transaction.LockTable;
import io.quorate.region.transaction.TxnId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * State of one region in the shared store. Reads are thread-safe; only the apply thread may use
 * {@link #begin()}. Other threads must read stored data inside a {@link ReplicaRead}.
 */
public final class RegionStore {
  private final SharedStore store;
  private final DataGuard guard;
  private final ReplicaSummary summary;
  private final RocksView versions;
  private final RegionChanges changes;
  private final ReplicaIndex index;
  private final ReplicaCounters counters;
  private final InheritedChanges inherited;
  private volatile State state;
  private volatile long settledLimit = Long.MAX_VALUE;

  /**
   * State that apply changes. Readers always see it as a whole.
   *
   * @param grownAt epoch version since which the range has not grown, as far as known on this store
   * @param locks locks and transaction records; written by apply, checked by readers before the
   *     data
   */
  record State(
      RegionDescriptor descriptor,
      RegionMeta.Position position,
      long gcSafePoint,
      MergeState merge,
      long grownAt,
      LockTable locks) {
    State at(RegionMeta.Position next) {
      return new State(descriptor, next, gcSafePoint, merge, grownAt, locks);
    }

    long oldestReadable() {
      return Math.min(gcSafePoint, position.lastRevision());
    }
  }

  /**
   * State that determines whether the region still contains the keys of an admitted call.
   *
   * @param grownAt epoch version since which the range has not grown; calls for older versions must
   *     be rejected
   * @param frozen whether the region is frozen for a merge and serves no requests
   * @param locks locks at this epoch; after a split this table still contains the locks of moved
   *     keys
   */
  public record EpochState(
      RegionDescriptor descriptor, long grownAt, boolean frozen, LockTable locks) {}

  RegionStore(SharedStore store, State state, ReplicaIndex.Stage stage) {
    this.guard = new DataGuard(store::forget);
    this.index = new ReplicaIndex(store, this, stage);
    this.store = store;
    this.state = state;
    this.summary = ReplicaSummary.of(store, state);
    this.versions = new RocksView(
        store,
        guard.sequence(),
        key -> descriptor().range().contains(key),
        summary.counts(),
        this::oldestReadable,
        new NewestReader(store.database(), index::isComplete));
    this.changes = new RegionChanges(store, this);
    this.counters = new ReplicaCounters(store, this, state);
    this.inherited = new InheritedChanges(store);
  }

  public EpochState epochState() {
    State now = state;
    return new EpochState(now.descriptor(), now.grownAt(), now.merge().isFrozen(), now.locks());
  }

  /** Returns the region's replicated merge state. */
  public MergeState mergeState() {
    return state.merge();
  }

  public RegionDescriptor descriptor() {
    return state.descriptor();
  }

  /** Returns the index of the last entry whose effects are stored. */
  public long appliedIndex() {
    return state.position().index();
  }

  /**
   * Returns the index of the last entry that may have visible effects. It may not be applied
   * completely.
   */
  public long startedIndex() {
    return state.position().startedIndex();
  }

  /** Returns the size from which the versions of a bulk load are ingested as a file. */
  public int ingestBytes() {
    return store.ingestBytes();
  }

  /** Returns the term of this entry. */
  public long appliedTerm() {
    return state.position().term();
  }

  /** Returns the GC safe point: history below it may be missing; 0 if all history is kept. */
  public long gcSafePoint() {
    return state.gcSafePoint();
  }

  /**
   * Returns the oldest revision whose state is complete. That is the GC safe point, unless it has
   * passed the last write: the state at the last revision is then the newest one, and is kept.
   */
  public long oldestReadable() {
    return state.oldestReadable();
  }

  /** Returns the greatest revision applied so far; 0 if there was none. */
  public long lastRevision() {
    return state.position().lastRevision();
  }

  /**
   * Returns the exact amount of data. Empty until the replica is counted: for a moment after a
   * split, and after a start without stored counters.
   */
  public Optional<RegionCounters> counters() {
    return counters.get();
  }

  /** Discards counters that differ from the data. The store then counts the replica again. */
  public void discardCounters() {
    counters.discard();
  }

  /** Returns the size of the versions; an estimate until the replica is counted. */
  public long approximateBytes() {
    return counters
        .approximateBytes()
        .orElseGet(() -> store.database().approximateBytes(descriptor().range()));
  }

  /** Returns whether the size is unknown, and a count in the background will find it. */
  public boolean awaitsCount() {
    return counters.awaitsCount();
  }

  /**
   * Returns the greatest applied revision whose locks are in {@link #locks}. Apply changes the
   * table after the data, so a read that waits for no applied index must not be at a later
   * revision.
   */
  public long settledRevision() {
    // In this order: the limit is set before the revision rises.
    long last = lastRevision();
    return Math.min(last, settledLimit);
  }

  /**
   * Returns the last revision before a write whose locks are not in the table yet;
   * {@code Long.MAX_VALUE} if there is none. Must be read before the table.
   */
  public long settledLimit() {
    return settledLimit;
  }

  /** Limits {@link #settledRevision} until the next call. Apply thread only. */
  void limitSettledRevision(long revision) {
    settledLimit = revision;
  }

  /** Starts to apply a batch of entries, which are written in one write. */
  public ApplySession begin() {
    return begin(Long.MAX_VALUE);
  }

  /**
   * Like {@link #begin()}, with a {@link ApplySession#writeBudget}. {@link EntryApplier} keeps to
   * it for any entries.
   */
  public ApplySession begin(long writeBytes) {
    return begin(new SessionBudget(writeBytes, Long.MAX_VALUE));
  }

  ApplySession begin(SessionBudget budget) {
    return new ApplySession(store, this, versions, state, budget);
  }

  /** Returns the heap at which apply writes what it has evaluated. */
  public long applyBytes() {
    return store.applyBytes();
  }

  /** Returns the newest applied version of the key. A cache hit needs no native call. */
  public Version newest(Bytes key) {
    return versions.newest(key).orAbsent();
  }

  /**
   * Reads the newest applied versions of the first keys from disk: of at least one, and of all
   * unless the values are large. They may be tombstones.
   */
  public List<Version> load(List<Bytes> keys) {
    return versions.load(keys);
  }

  /**
   * Returns the newest applied version of the key, which may be a tombstone; null if that needs a
   * disk read.
   */
  public @Nullable Version cached(Bytes key) {
    return store.cache().get(key);
  }

  /**
   * Returns a refusal if a lock may hide a newer version of the key: its transaction may already be
   * committed.
   */
  public Optional<Refusal> lockConflict(Bytes key, List<TxnId> past) {
    State now = state;
    return now.locks().isEmpty()
        ? Optional.empty()
        : ReadEvaluator.lockConflict(now, List.of(KeyRange.single(key)), Long.MAX_VALUE, past);
  }

  /** Starts a range read on the current state, see {@link ReadEvaluator#read}. */
  public RangeEvaluation begin(
      RangeQuery query, long current, long compacted, MvccReader.Bounds bounds, List<TxnId> past) {
    return ReadEvaluator.read(state, versions, query, current, compacted, bounds, past);
  }

  /** Executes a range read that every lock blocks, see {@link ReadEvaluator#read}. */
  public Outcome read(RangeQuery query, long current, long compacted, MvccReader.Bounds bounds) {
    return begin(query, current, compacted, bounds, List.of()).finish();
  }

  /**
   * Evaluates a command like {@link #tryReadOnly(Command, long, long)}, without a compacted
   * revision.
   */
  public Optional<Outcome> tryReadOnly(Command command, long current) {
    return tryReadOnly(command, current, 0);
  }

  /** Evaluates a command as a read on the current state, see {@link ReadEvaluator#tryReadOnly}. */
  public Optional<Outcome> tryReadOnly(Command command, long current, long compacted) {
    return commands().tryReadOnly(command, current, compacted, Long.MAX_VALUE);
  }

  public CommandReader commands() {
    return new CommandReader(this, versions, store.database());
  }

  /**
   * Installs a snapshot of this region and continues with its state. Apply thread only. Concurrent
   * reads may see a mixture of old and new data, which {@link ReplicaRead} detects.
   */
  public void replace(Install install) throws IOException {
    boolean replaced = guard.remove(Remains.REPLICA, List.of(descriptor().range()), () -> {
      index.setStage(ReplicaIndex.Stage.PARTIAL);
      install.run();
      State installed = store.load(descriptor().id());
      summary.onDataReplaced(installed);
      counters.load(installed.gcSafePoint());
      state = installed;
      index.setStage(ReplicaIndex.recorded(store, descriptor().id()));
    });
    if (!replaced) {
      throw new IOException(descriptor() + " was merged into its left neighbour");
    }
  }

  /** Returns whether the replica's data is, or is about to be, removed for good. Does not block. */
  public boolean isRetired() {
    return guard.isRetired();
  }

  /** Runs a write of the region's state, unless the replica was merged or destroyed before. */
  public void whileAlive(Runnable write) {
    guard.ownership().whileAlive(write);
  }

  /**
   * Runs the write that ends the replica and deletes its keys. All reads are invalid from before
   * the write on, and nothing can write the region afterwards. Has an effect only once, since the
   * range may belong to another region afterwards.
   *
   * @return whether the write was run
   */
  public boolean end(Runnable write) {
    return guard.remove(Remains.NOTHING, List.of(descriptor().range()), write::run);
  }

  /**
   * Begins a read of a range. It becomes invalid when data of the replica is removed, or when a key
   * of the range leaves the region: the new region may remove it at any time.
   */
  public ReplicaRead beginRead(KeyRange range) {
    long version = descriptor().epoch().version();
    return beginRead(() -> {
      State now = state;
      // After a merge, keys may have left and returned.
      return now.grownAt() <= version && now.descriptor().range().contains(range);
    });
  }

  /**
   * Like {@link #beginRead(KeyRange)}, for any keys.
   *
   * @param ownsKeys returns whether the keys have been in the region since the read began
   */
  public ReplicaRead beginRead(BooleanSupplier ownsKeys) {
    return new ReplicaRead(guard.removalSequence(), ownsKeys);
  }

  /** Returns a number that changes whenever data of the replica is removed, except by GC. */
  public long readMark() {
    return guard.removalSequence().mark();
  }

  /**
   * Returns whether nothing was removed since the mark. Readers use {@link ReplicaRead} instead,
   * which also checks their keys.
   */
  public boolean isWholeSince(long mark) {
    return guard.removalSequence().isUnchanged(mark);
  }

  /** Installation of a snapshot. */
  public interface Install {
    void run() throws IOException;
  }

  /**
   * Starts a garbage collection pass if there may be something to remove. Only one pass may run at
   * a time.
   */
  public Optional<GcPass> clean() {
    return GcPass.of(store, this, goal -> goal);
  }

  /**
   * Like {@link #clean}, but does not overtake the regions that were split off this one and still
   * need its change index.
   */
  public Optional<GcPass> cleanBehindParts(long nowNanos) {
    return GcPass.of(store, this, goal -> inherited.limit(goal, nowNanos));
  }

  /** Returns whether the last {@link #cleanBehindParts} has stayed below the GC safe point. */
  public boolean waitsForParts() {
    return inherited.isWaiting();
  }

  InheritedChanges inherited() {
    return inherited;
  }

  ReplicaCounters counting() {
    return counters;
  }

  /** Starts to convert the keys of this replica if some may have an older layout. */
  public Optional<HeadIndexer> indexHeads() {
    return HeadIndexer.of(store, this);
  }

  public HintReader hints() {
    return new HintReader(store, this, versions);
  }

  ReplicaSummary summary() {
    return summary;
  }

  ReplicaIndex index() {
    return index;
  }

  /** Returns a consistent view of the whole state. */
  State state() {
    return state;
  }

  /** Returns whether the replica was merged into another region or destroyed. */
  public boolean isOver() {
    return guard.ownership().isOver();
  }

  /**
   * Returns the key's newest version at or below the revision, which may be a tombstone;
   * {@link Version#NONE} if there is none.
   */
  public Version at(Bytes key, long revision) {
    return versions.at(key, revision);
  }

  /** Returns the version of an entry in the change index. */
  public Version indexedVersion(IndexedChange change) {
    return versions.indexedVersion(change);
  }

  public ChangeReader changeReader() {
    return new ChangeReader(store, this);
  }

  /**
   * Pins the applied state for a checksum. The caller must close it. The revision is raised to the
   * GC safe point, since older versions may be removed.
   */
  public RegionChecksum sum(long index, ComputeChecksum request) {
    synchronized (guard.gcLock()) {
      return new RegionChecksum(store, state, index, request, this.index.isComplete(), counters());
    }
  }

  /** Like {@link #sum(long, ComputeChecksum)}, for all replicated records. */
  public RegionChecksum sum(long index, long revision) {
    return sum(index, new ComputeChecksum(revision, /* full= */ true));
  }

  /** Measures the data by a scan without values. Blocks on disk I/O. */
  public KeySizeHistogram measure(long maxVersions) {
    return measure(maxVersions, () -> {});
  }

  /** Same, for a long scan that pauses between versions. */
  public KeySizeHistogram measure(long maxVersions, Runnable afterVersion) {
    return SizeScan.measure(lengths(), new KeySizeHistogram.Builder(), maxVersions, afterVersion);
  }

  /** Same, but weighs each key by all its versions. */
  public KeySizeHistogram measureWithHistory(long maxVersions, Runnable afterVersion) {
    return SizeScan.measure(
        lengths(), KeySizeHistogram.Builder.withHistory(), maxVersions, afterVersion);
  }

  VersionLengths lengths() {
    return VersionLengths.of(store.database(), descriptor().range(), this::gcSafePoint);
  }

  /** Returns the stored lease records and registrations of this region. */
  public LeaseView leases() {
    return new StoredLeases(store.database(), descriptor());
  }

  public ReplicaLeases leaseRecords() {
    return summary.leases();
  }

  /** Returns the memory that the leases and locks of all regions of the store share. */
  public ReplicaMemory memory() {
    return store.memory();
  }

  /** Returns the locks and transaction records of the region. */
  public LockTable locks() {
    return state.locks();
  }

  /** Returns the newest version of the key, possibly without its value. */
  public Version head(Bytes key) {
    return versions.head(key).orAbsent();
  }

  /** Returns the part that applies entries which change the region itself. */
  public RegionChanges changes() {
    return changes;
  }

  DataGuard guard() {
    return guard;
  }

  void moveTo(State next) {
    if (!next.descriptor().range().equals(state.descriptor().range())) {
      summary.onRangeChanged(next);
    }
    state = next;
  }
}
