package io.quorate.region.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.concurrent.CpuMeter;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionError;
import io.quorate.raft.LogEntry;
import io.quorate.raft.Membership;
import io.quorate.raft.host.BatchingStateMachine;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.ComputeChecksum;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.ForgetRollbacks;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RaiseEpoch;
import io.quorate.region.command.RegionEntry;
import io.quorate.region.command.Split;
import io.quorate.region.command.VerifyChecksum;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.consistency.ConsistencyChecker;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.merge.MergeListener;
import io.quorate.region.mvcc.BulkDeletion;
import io.quorate.region.split.SplitListener;
import io.quorate.region.storage.ApplySession;
import io.quorate.region.storage.EntryApplier;
import io.quorate.region.storage.PreviousVersions;
import io.quorate.region.storage.RegionChanges;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.watch.WatchFactory;
import io.quorate.region.watch.WatchHub;
import io.quorate.region.watch.WatchLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies the committed entries of one region. Each entry sees the effects of earlier ones. Each
 * write to storage is followed by its watch events. Runs on the log's apply thread; the counters
 * are thread-safe.
 */
public final class RegionStateMachine implements BatchingStateMachine<EntryResult> {

  private final RegionStore store;
  private final SplitListener splitListener;
  private final MergeListener mergeListener;
  private final ConsistencyChecker consistencyChecker;

  private volatile Consumer<String> onCorruption = reason -> {};
  private volatile Runnable onBroken = () -> {};
  private final WatchHub watchers;
  private final EntryApplier applier;

  @GuardedBy("this")
  private @Nullable RegionHost host;

  @GuardedBy("this")
  private long ledTerm;

  @GuardedBy("this")
  private @Nullable String failure;

  private final CpuMeter cpu = new CpuMeter();
  private final LongAdder writtenKeys = new LongAdder();
  private final LongAdder writtenBytes = new LongAdder();

  /**
   * Dependencies that the store provides.
   *
   * @param splitListener receives the regions that a split creates
   * @param mergeListener notified of frozen and merged regions
   * @param checks threads that scan the data for checksums; may reject tasks
   * @param watchFactory creates the watch hub, with resources that all regions of the store share
   */
  public record Parts(
      SplitListener splitListener,
      MergeListener mergeListener,
      Executor checks,
      WatchFactory watchFactory) {
    /** Dependencies without merges and watches. */
    public Parts(SplitListener splitListener, Executor checks) {
      this(splitListener, MergeListener.NONE, checks);
    }

    /** Dependencies without watches, for tests. */
    public Parts(SplitListener splitListener, MergeListener mergeListener, Executor checks) {
      this(
          splitListener,
          mergeListener,
          checks,
          new WatchFactory(WatchLimits.defaults(), new SimpleMeterRegistry()));
    }
  }

  public RegionStateMachine(RegionStore store, Parts parts) {
    this.store = store;
    this.splitListener = parts.splitListener();
    this.mergeListener = parts.mergeListener();

    this.consistencyChecker = new ConsistencyChecker(store, parts.checks(), this::onCorruption);
    this.watchers = parts.watchFactory().hub(store, reason -> onFailure(reason));
    this.applier = new EntryApplier(store, store.applyBytes(), applyListener());
  }

  /** Returns what passes each write on to the watchers and the host. */
  EntryApplier.Listener applyListener() {
    return new EntryApplier.Listener() {
      @Override
      public void onVisible(ApplySession session) {
        publish(session);
      }

      @Override
      public void onApplied(ApplySession session) {
        notifyHost(session);
      }
    };
  }

  /** Sets the listener for corrupt data, such as a checksum that differs from the leader's. */
  public void setCorruptionListener(Consumer<String> listener) {
    onCorruption = listener;
  }

  /** Sets the action that stops the log of a failed replica. */
  public void onBroken(Runnable listener) {
    onBroken = listener;
  }

  /**
   * Stops the log after a failure, whichever component found it. Otherwise the replica could remain
   * leader without serving requests.
   */
  void broken() {
    onBroken.run();
  }

  /**
   * Stops the replica because its data or log is corrupt, and reports it so that it is replaced.
   */
  public void onCorruption(String reason) {
    onFailure(reason);
    onCorruption.accept(reason);
  }

  /**
   * Attaches the host. It receives the current term and an earlier failure at once, and all later
   * notifications.
   */
  void attach(RegionHost newHost) {
    long term;
    String reason;
    synchronized (this) {
      host = newHost;
      term = ledTerm;
      reason = failure;
    }
    if (term != 0) {
      newHost.onLeading(term);
    }
    if (reason != null) {
      newHost.fail(reason, null);
    }
  }

  public RegionStore store() {
    return store;
  }

  WatchHub watchers() {
    return watchers;
  }

  /** Called after a snapshot replaced the applied data. */
  public void replaced() {
    RegionHost attached;
    synchronized (this) {
      attached = host;
    }
    watchers.replaced(new RegionError.Unavailable("replica was replaced by a snapshot"));
    if (attached != null) {
      attached.onDescriptorChanged();
    }
  }

  public RegionDescriptor descriptor() {
    return store.descriptor();
  }

  long lastRevision() {
    return store.lastRevision();
  }

  long writtenKeys() {
    return writtenKeys.sum();
  }

  long writtenBytes() {
    return writtenBytes.sum();
  }

  @Override
  public long appliedIndex() {
    return store.appliedIndex();
  }

  @Override
  public List<EntryResult> apply(List<LogEntry> entries) {
    return cpu.measure(() -> applyAll(entries));
  }

  /** Returns the CPU time of apply since the last call, without the writes that regions share. */
  long takeCpuNanos() {
    return cpu.take();
  }

  private List<EntryResult> applyAll(List<LogEntry> entries) {
    consistencyChecker.check();
    List<EntryResult> results = new ArrayList<>(entries.size());
    int from = 0;
    for (int i = 0; i < entries.size(); i++) {
      if (ControlCodec.isControl(entries.get(i).data().unsafeArray())) {
        results.addAll(applier.apply(entries.subList(from, i), resultBytes()));
        results.add(new EntryResult(entries.get(i).index(), control(entries.get(i))));
        from = i + 1;
      }
    }
    results.addAll(applier.apply(entries.subList(from, entries.size()), resultBytes()));
    return results;
  }

  /**
   * Returns the heap for the results of one batch. Only a leader has callers that wait for them.
   */
  private synchronized long resultBytes() {
    return ledTerm == 0 ? 0 : store.applyBytes();
  }

  @Override
  public Optional<Prepared<EntryResult>> prepare(List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      byte[] data = entry.data().unsafeArray();
      // A bulk load waits for the disk, so it must not share the write of other regions.
      if (ControlCodec.isControl(data)
          || (data.length >= store.ingestBytes() && LogCodec.beginsWithBulkLoad(data))) {
        return Optional.empty();
      }
    }
    consistencyChecker.check();
    long resultBytes = resultBytes();
    return resultBytes == 0
        ? applier.prepare(entries, 0)
        : cpu.measure(() -> applier.prepare(entries, resultBytes));
  }

  /**
   * Applies an entry that must be alone in its batch: all entries before it are written and
   * visible.
   */
  private List<Outcome> control(LogEntry entry) {
    RegionEntry read = ControlCodec.decode(entry.data().unsafeArray());
    return switch (read.kind()) {
      case SPLIT -> List.of(split(entry, (Split) read));
      case MERGE_STEP -> List.of(merge(entry, (MergeStep) read));
      case COMPUTE_CHECKSUM -> {
        consistencyChecker.compute(entry.index(), (ComputeChecksum) read);
        yield List.of();
      }
      case VERIFY_CHECKSUM -> {
        consistencyChecker.verify((VerifyChecksum) read);
        yield List.of();
      }
      case ADVANCE_GC_SAFE_POINT -> {
        store.changes().advanceGcSafePoint(entry.index(), entry.term(), (AdvanceGcSafePoint) read);
        yield List.of();
      }
      case FORGET_ROLLBACKS -> {
        store.changes().forgetRollbacks(entry.index(), entry.term(), (ForgetRollbacks) read);
        yield List.of();
      }
      case RAISE_EPOCH -> {
        raiseEpoch(entry, (RaiseEpoch) read);
        yield List.of();
      }
      case COMMANDS -> throw new IllegalStateException("commands are no control entry");
    };
  }

  private void raiseEpoch(LogEntry entry, RaiseEpoch raise) {
    RegionDescriptor before = store.descriptor();
    try (ApplySession session = store.begin()) {
      session.raiseEpoch(entry.index(), entry.term(), raise);
    }
    if (!store.descriptor().equals(before)) {
      recovered();
    }
  }

  /** Called after the epoch was raised. */
  private void recovered() {
    RegionHost attached;
    synchronized (this) {
      attached = host;
    }
    // The epoch has a new version. Watchers of the old one must start again.
    watchers.replaced(
        new RegionError.Unavailable("the region was recovered from its surviving replicas"));
    if (attached != null) {
      attached.onDescriptorChanged();
    }
  }

  private Outcome split(LogEntry entry, Split split) {
    RegionHost attached;
    boolean leads;
    synchronized (this) {
      attached = host;
      leads = ledTerm != 0;
    }
    if (attached != null && store.changes().judge(split) instanceof Outcome.Split incoming) {
      // Remember the new regions before the first request is rejected, so that clients are
      // redirected to them.
      attached.beforeSplit(incoming);
    }
    RegionChanges.SplitResult splitResult =
        store.changes().split(entry.index(), entry.term(), split, splitListener.seeds());
    if (splitResult.outcome() instanceof Outcome.Split done) {

      if (attached != null) {
        attached.onSplit();
      }
      splitListener.born(done, splitResult.born(), leads);
    }
    return splitResult.outcome();
  }

  private Outcome merge(LogEntry entry, MergeStep step) {
    MergeState before = store.mergeState();
    Outcome outcome = store.changes().merge(entry.index(), entry.term(), step);
    if (!(outcome instanceof Outcome.Merge done)) {
      return outcome;
    }
    RegionHost attached;
    synchronized (this) {
      attached = host;
    }
    if (step instanceof MergeStep.Freeze) {
      done.state().frozen().ifPresent(by -> mergeListener.frozen(done.region().id(), by));
    }
    if (step.commits()
        && done.state()
            .decision(before.pending().orElseThrow().generation())
            .filter(MergeState.Decision::committed)
            .isPresent()) {
      RegionDescriptor right = before.pending().orElseThrow().right();

      // The last revision may now come from the right region. Without this call, later resolved
      // revisions would take effect only after the next write.
      watchers.applied(store.lastRevision(), List.of(), List.of(), PreviousVersions.UNKNOWN);

      mergeListener.ended(right.id(), done.region());
    }
    if (attached != null) {
      attached.onMergeStep(step, done);
    }
    return outcome;
  }

  ConsistencyChecker consistencyChecker() {
    return consistencyChecker;
  }

  private void notifyHost(ApplySession session) {
    if (session.changesLocks()) {
      watchers.unlocked();
    }
    RegionHost attached;
    boolean leads;
    synchronized (this) {
      attached = host;
      leads = ledTerm != 0;
    }
    if (attached == null) {
      return;
    }
    attached.resolver().onApplied();
    if (!session.ownedLeases().isEmpty()) {
      attached.onLeases(session.ownedLeases());
    }
    List<LeaseChange.Expiry> expiries = leads ? session.expiries() : List.of();
    if (!expiries.isEmpty()) {
      attached.onExpiries(expiries);
    }
    if (session.changesLocks()) {
      attached.txns().lockWaits().onApplied(session.lockChanges());
    }
  }

  private void publish(ApplySession session) {
    List<Mutation> mutations = session.mutations();
    List<Mutation> events = session.events();
    long bytes = 0;

    for (Mutation mutation : mutations) {

      bytes += mutation.key().length() + mutation.version().value().length();
    }
    for (BulkDeletion deletion : session.bulkDeletions()) {

      bytes += deletion.keyBytes();
      writtenKeys.add(deletion.keys());
    }

    writtenKeys.add(mutations.size());
    writtenBytes.add(bytes);
    session.restores().forEach(watchers::restored);
    watchers.applied(
        store.lastRevision(), events, session.unlistedChanges(), session.previousVersions());
  }

  @Override
  public void onMembership(long index, long term, Membership membership) {
    RegionHost attached;
    synchronized (this) {
      attached = host;
    }
    if (store.changes().follow(index, term, membership) && attached != null) {
      attached.onDescriptorChanged();
    }
  }

  @Override
  public void onRecovered(LogEntry entry, Membership membership) {
    RaiseEpoch raise = (RaiseEpoch) ControlCodec.decode(entry.data().unsafeArray());
    if (store.changes().follow(entry.index(), entry.term(), membership, raise)) {
      recovered();
    }
  }

  @Override
  public void onLeading(long term) {
    RegionHost attached;
    synchronized (this) {
      ledTerm = term;
      attached = host;
    }
    if (attached != null) {
      attached.onLeading(term);
    }
  }

  @Override
  public void onLeadershipLost(long term) {
    RegionHost attached;
    synchronized (this) {
      if (term >= ledTerm) {
        ledTerm = 0;
      }
      attached = host;
    }
    if (attached != null) {
      attached.onLeadershipLost(term);
    }
  }

  @Override
  public void onFailure(String reason) {
    RegionHost attached;
    synchronized (this) {
      failure = reason;
      attached = host;
    }
    if (attached != null) {
      attached.fail(reason, null);
    }
  }
}
