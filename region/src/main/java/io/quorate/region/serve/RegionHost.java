package io.quorate.region.serve;

import io.quorate.admission.BackgroundPacer;
import io.quorate.model.Bytes;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionError;
import io.quorate.model.StoreId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.Response;
import io.quorate.raft.Leadership;
import io.quorate.raft.LogException;
import io.quorate.raft.MembershipChange;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.mailbox.BlockingMode;
import io.quorate.raft.mailbox.Mailbox;
import io.quorate.region.command.Command;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Split;
import io.quorate.region.consistency.ChecksumProposer;
import io.quorate.region.consistency.ConsistencyChecker;
import io.quorate.region.history.GcReplica;
import io.quorate.region.history.SafePointProposer;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.membership.PeerChanges;
import io.quorate.region.membership.ReplicaHealth;
import io.quorate.region.merge.MergeProposer;
import io.quorate.region.merge.MergingRegion;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.LogFailures;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.call.RegionErrorFactory;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.call.RegionRequest;
import io.quorate.region.serve.lease.LeaseLoop;
import io.quorate.region.serve.lease.LeaseRepair;
import io.quorate.region.serve.txn.TxnLoop;
import io.quorate.region.serve.watch.Resolver;
import io.quorate.region.serve.watch.WatchAdmission;
import io.quorate.region.serve.watch.WatchedRegion;
import io.quorate.region.split.LoadSample;
import io.quorate.region.split.SplitProposer;
import io.quorate.region.storage.KeySizeHistogram;
import io.quorate.region.storage.RegionChecksum;
import io.quorate.region.storage.RegionCounters;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplayPreview;
import io.quorate.region.transaction.LockTable;
import io.quorate.region.transaction.TxnRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One region's replica in service. Connects the request paths, the log and the state machine, and
 * is their interface to the store. Its tasks run one after another on a mailbox, on threads that
 * all regions of the store share.
 *
 * <p>Thread-safe; does not block, except for the methods that say so.
 */
public final class RegionHost implements MergingRegion, WatchedRegion {

  private static final Logger LOG = LoggerFactory.getLogger(RegionHost.class);
  private static final String STALLED = "the disk of this store is stalled";

  private final StoreServices services;
  private final RegionStateMachine machine;
  private final ReplicatedLog<EntryResult> raft;
  private final Mailbox<Runnable> mailbox;
  private final RegionContext context;
  private final RequestPaths paths;
  private final AdmissionController admission;
  private final PeerChanges changes;
  private final SplitProposer splits;
  private final MergeProposer merges;
  private final ChecksumProposer checksums;
  private final SafePointProposer safePoints;
  private final LoadSample load;

  private final PendingResponses pending = new PendingResponses(this::post);

  private RegionHost(
      StoreServices services, RegionStateMachine machine, ReplicatedLog<EntryResult> raft) {
    this.services = services;
    this.machine = machine;
    this.raft = raft;
    RegionHostConfig config = services.config();
    RegionStore store = machine.store();
    this.mailbox = new Mailbox<>(
        config.maxQueuedWrites() + config.maxWaitingReads(),
        services.regionThreads(),
        (task, sequence, endOfBatch) -> run(task, endOfBatch),
        (problem, sequence, task) -> fail(problem.toString(), problem),
        BlockingMode.NON_BLOCKING);
    this.context = new RegionContext(
        store,
        new RegionErrorFactory(store::epochState, this::leader),
        services.clock(),
        this::post,
        mailbox::put,
        this::onFailed);

    this.load = new LoadSample(machine.descriptor().id().value());
    this.paths = new RequestPaths(
        context,
        services,
        raft,
        load,
        inFlight -> new WatchAdmission(
            context,
            this,
            machine.watchers(),
            inFlight,
            raft,
            services.resolved(),
            mailbox::offerBlocking));
    this.admission = paths.admission();
    this.changes = new PeerChanges(raft, store, services.moves());
    this.splits = new SplitProposer(raft, store);
    this.merges = new MergeProposer(raft, store, changes);
    this.checksums = new ChecksumProposer(raft, machine.consistencyChecker());
    this.safePoints = new SafePointProposer(raft);
  }

  /** Starts to serve a replica whose log already runs on the state machine. */
  public static RegionHost start(
      StoreServices services, RegionStateMachine machine, ReplicatedLog<EntryResult> raft) {
    RegionHost host = new RegionHost(services, machine, raft);
    machine.attach(host);
    return host;
  }

  /**
   * Handles a request and passes exactly one response to the sink. The sink may run on an event
   * loop and must not block. A refusal, or a {@code region_error} other than Indeterminate,
   * guarantees that nothing was or will be written.
   */
  public void handle(RegionRequest request, Consumer<Response> sink) {
    if (raft.isSuspended()) {
      Call.reject(request, sink, new RegionError.Unavailable(STALLED));
      return;
    }
    Consumer<Response> onResponse = pending.sink(request.message(), sink);
    Runnable admit = () -> admission.admit(request, onResponse);
    boolean queued = AdmissionController.mayReadDisk(request.message())
        ? mailbox.offerBlocking(admit)
        : mailbox.offer(admit);
    if (!queued) {
      Call.reject(
          request,
          onResponse,
          context.errors().busy("the region's request queue is full or closed"));
    }
  }

  @Override
  public WatchAdmission watches() {
    return paths.watches();
  }

  @Override
  public Resolver resolver() {
    return watches().resolver();
  }

  @Override
  public RegionDescriptor descriptor() {
    return machine.descriptor();
  }

  public Leadership leadership() {
    return raft.leadership();
  }

  /** Returns the leader's peer, if this replica knows a leader. */
  @Override
  public Optional<Peer> leader() {
    return raft.leadership()
        .leader()
        .flatMap(replica -> descriptor().peerOn(new StoreId(replica.store())));
  }

  /**
   * Returns the regions that recent splits created from this one, with their descriptors at the
   * split, newest first.
   */
  public List<RegionDescriptor> splitChildren() {
    return context.errors().splitChildren();
  }

  /** Returns whether this replica is the leader and in service, as far as it knows. */
  @Override
  public boolean leading() {
    return context.failure().isEmpty() && raft.leadership().leading();
  }

  /** Returns why the replica stopped permanently; empty while it runs. */
  @Override
  public Optional<String> failure() {
    return context.failure();
  }

  public RegionStats stats() {
    return new RegionStats(
        machine.writtenKeys(),
        machine.writtenBytes(),
        paths.responder().readKeys(),
        paths.responder().readBytes(),
        paths.queuedWrites());
  }

  public Duration silenceOf(StoreId store) {
    return changes.silenceOf(store);
  }

  /** Returns the last applied index of this replica. */
  public long appliedIndex() {
    return raft.appliedIndex();
  }

  /**
   * Transfers the leadership to the peer after the writes in flight. The future completes when the
   * peer has received the request to campaign.
   */
  public CompletableFuture<Void> transferLeadership(Peer to) {
    return pending.run(
        done -> paths.handover().begin(new ReplicaId(to.store().value(), to.replica()), done));
  }

  /**
   * Adds a learner, promotes a learner that has caught up, or removes a peer.
   *
   * @param expected epoch that the region must have
   * @return descriptor after this replica has applied the change; fails with
   *     {@link io.quorate.raft.LogException}
   */
  public CompletableFuture<RegionDescriptor> change(
      RegionEpoch expected, MembershipChange.Kind kind, Peer peer) {
    return pending.run(done -> LogFailures.pass(changes.begin(expected, kind, peer), done));
  }

  /** Makes several promotions and removals in one joint change. */
  public CompletableFuture<RegionDescriptor> change(
      RegionEpoch expected, List<MembershipChange> together) {
    return pending.run(done -> LogFailures.pass(changes.begin(expected, together), done));
  }

  /**
   * Splits the region. This store campaigns for the leadership of the new regions.
   *
   * @param split keys, ids and the epoch that the region must have
   * @return all parts in key order, the last one with this region's id; fails with
   *     {@link io.quorate.raft.LogException}, of kind INDETERMINATE if the split may still happen
   */
  public CompletableFuture<List<RegionDescriptor>> split(Split split) {
    return pending.run(done -> splits.begin(split, context.term(), done));
  }

  @Override
  public CompletableFuture<Outcome.Merge> merge(MergeStep step) {
    return pending.run(done -> merges.begin(step, context.term(), done));
  }

  @Override
  public MergeState mergeState() {
    return machine.store().mergeState();
  }

  /** Starts a preview of the log at the applied state. */
  public ReplayPreview previewReplay() {
    return ReplayPreview.of(machine.store());
  }

  /**
   * Starts a consistency check of all replicas at one log entry. Each replica computes its own
   * checksum, and the leader's is sent to all. A replica with a different checksum stops.
   *
   * @param revision versions visible at or above this revision are included
   * @return this replica's checksum after the {@code VerifyChecksum} entry was applied; fails with
   *     {@link io.quorate.raft.LogException}
   */
  public CompletableFuture<RegionChecksum.Sum> check(long revision) {
    return pending.run(done -> checksums.check(revision, context.term(), done));
  }

  /** Proposes the GC safe point, if this replica leads. */
  void advanceGcSafePoint(long to) {
    post(() -> safePoints.advance(to, context.term()));
  }

  /** Returns the locks and transaction records. */
  public LockTable lockTable() {
    return machine.store().locks();
  }

  /** Proposes to remove the rollback records up to a start revision, if this replica leads. */
  public void forgetRollbacks(long start) {
    TxnRecord oldest = lockTable().oldestMark();
    if (oldest != null && oldest.start() <= start) {
      post(() -> safePoints.forgetRollbacks(start, context.term()));
    }
  }

  /** Returns this replica as garbage collection sees it. */
  public GcReplica history() {
    return new HostedHistory(this, machine.store(), services.space());
  }

  /** Returns the last checksum of this replica, and whether it matched the leader's. */
  public Optional<ConsistencyChecker.Verdict> lastCheck() {
    return machine.consistencyChecker().last();
  }

  /**
   * Returns this replica's result of the last consistency check, also if it could not compute a
   * checksum.
   */
  public Optional<ConsistencyChecker.Result> checkResult() {
    return machine.consistencyChecker().result();
  }

  /**
   * Measures the data by a scan without values, within the store's budget for background work.
   * Blocks on disk I/O.
   */
  public KeySizeHistogram measure(long maxVersions) {
    return machine
        .store()
        .measure(maxVersions, new BackgroundPacer(services.background())::pauseIfDue);
  }

  /** Like {@link #measure}, but weighs each key by all its versions. */
  public KeySizeHistogram measureWithHistory(long maxVersions) {
    return machine
        .store()
        .measureWithHistory(maxVersions, new BackgroundPacer(services.background())::pauseIfDue);
  }

  /** Returns the exact amount of data; empty until the replica is counted. */
  public Optional<RegionCounters> counters() {
    return machine.store().counters();
  }

  /** Returns whether the namespace's share of this store's memory has room for a split. */
  public boolean hasMemoryForSplit(List<Bytes> keys) {
    return machine.store().memory().admitsSplit(NamespaceKeys.of(descriptor().range()), keys);
  }

  /** Returns the load of this replica since the last call. */
  public CompletableFuture<LoadSample.Window> takeLoad() {
    // The shared write takes about as long as the evaluation of its entries.
    return pending.run(taken ->
        taken.complete(load.take(Math.max(mailbox.takeCpuNanos(), 2 * machine.takeCpuNanos()))));
  }

  /** Returns the replicas that are down or lag behind; none unless this replica is the leader. */
  public ReplicaHealth health() {
    return changes.health();
  }

  /** Returns the leases that the region owns. */
  public LeaseLoop leases() {
    return paths.leases();
  }

  /** Starts an attempt to repair the region's leases. */
  public LeaseRepair leaseRepair() {
    return new LeaseRepair(
        machine.store(),
        this::propose,
        services.leases(),
        new BackgroundPacer(services.background())::pauseIfDue);
  }

  /** Proposes a command of the store itself, in order with those of clients. */
  public CompletableFuture<Response> propose(Command command) {
    return pending.run(done -> {
      if (context.term() == 0) {
        done.completeExceptionally(
            new LogException(LogException.Kind.NOT_LEADER, "this replica is not the leader"));
      } else {
        paths.commands().submit(command, done::complete);
      }
    });
  }

  /** Returns the whole record of a lease that the region owns. Blocks on disk I/O. */
  public Optional<LeaseRecord> storedLease(long lease) {
    return Optional.ofNullable(machine.store().leases().owned(lease));
  }

  /**
   * Returns the revoked leases that wait for {@link #finishRevoke}, if this replica is the leader.
   * Only {@link #storedLease} has their key ranges.
   */
  public List<LeaseRecord> revoking() {
    return paths.leases().revoking();
  }

  /** Drops a revoked lease after all its keys have been deleted. */
  public void finishRevoke(long lease, long grantRevision) {
    post(() -> paths.leases().finish(lease, grantRevision));
  }

  /** Starts an election immediately. */
  public void campaign() {
    raft.campaign();
  }

  /** Checks deadlines; called by the engine every tick. */
  public void tick() {
    if (raft.isSuspended()) {
      // The apply stage would report a lost leadership, but it may be waiting for the disk.
      pending.endAll(STALLED);
      mailbox.offerBlocking(() -> watches().onLeadershipLost(/* stopped= */ true));
    }
    watches().tick();
    if (paths.isDue(context.now())) {
      post(paths::tick);
    }
  }

  /**
   * Rejects new requests and ends pending ones. The log must have been stopped before, so that all
   * proposals end.
   */
  public void close() {
    post(this::loseLeadership);
    post(() -> watches().onLeadershipLost(/* stopped= */ true));
    post(paths::abandon);
    machine.consistencyChecker().cancel();
    mailbox.close();
    pending.close();
  }

  /** Called after the region was merged into its left neighbour. */
  public void onEnded(RegionDescriptor whole) {
    context.errors().ended(whole);
    post(paths::onEnded);
  }

  void onDescriptorChanged() {
    services.listener().onChanged(this);
  }

  /** Called on the apply thread before the split takes effect. */
  void beforeSplit(Outcome.Split incoming) {
    context.errors().splitChildren(incoming.children());
  }

  /** Called on the apply thread after a split took effect. */
  void onSplit() {
    LOG.info(
        "region was split: region={} epoch={} range={}",
        descriptor().id(),
        descriptor().epoch(),
        descriptor().range());
    machine.watchers().reshaped(context.errors().epochMismatch());
    post(() -> {
      paths.onRangeChanged();
      if (context.term() != 0) {
        splits.nudge(context.term());
      }
    });
    services.listener().onChanged(this);
  }

  /**
   * Called on the apply thread after a merge step changed the range, or froze or thawed the region.
   */
  void onMergeStep(MergeStep step, Outcome.Merge done) {
    LOG.info(
        "merge step applied: region={} epoch={} step={}",
        done.region().id(),
        done.region().epoch(),
        step);
    context.errors().onMerged(done.region().range());
    post(paths::onRangeChanged);
    services.listener().onChanged(this);
  }

  /** Called on the apply thread. */
  void onLeases(List<LeaseChange.Owned> changes) {
    post(() -> paths.onLeasesChanged(changes));
  }

  /** Called on the apply thread. */
  void onExpiries(List<LeaseChange.Expiry> changes) {
    post(() -> paths.expirer().onChanged(changes));
  }

  void onLeading(long newTerm) {
    post(() -> {
      if (newTerm > context.term()) {
        context.setTerm(newTerm);
        LOG.info("became leader: region={} term={}", descriptor().id(), newTerm);
        paths.onLeading(newTerm);
      }
    });
    services.listener().onChanged(this);
  }

  void onLeadershipLost(long lostTerm) {
    post(() -> {
      if (lostTerm >= context.term()) {
        loseLeadership();
      }
    });
    services.listener().onChanged(this);
  }

  private void loseLeadership() {
    if (context.term() != 0) {
      LOG.info("lost leadership: region={} term={}", descriptor().id(), context.term());
      context.setTerm(0);
      paths.onLeadershipLost();
    }
    watches().onLeadershipLost(context.failure().isPresent());
  }

  private void onFailed(String reason, @Nullable Throwable cause) {
    LOG.error(
        "replica stopped after a failure: region={} epoch={} cause={}",
        descriptor().id(),
        descriptor().epoch(),
        reason,
        cause);
    post(this::loseLeadership);
    machine.broken();
    services.listener().onFailed(this, reason);
  }

  /** Stops the replica permanently. */
  public void fail(String reason, @Nullable Throwable cause) {
    context.fail(reason, cause);
  }

  void post(Runnable task) {
    mailbox.putBlocking(task);
  }

  private void run(Runnable task, boolean endOfBatch) {
    task.run();
    if (endOfBatch) {
      paths.pump();
    }
  }

  @Override
  public long selfReplica() {
    return raft.self().replica();
  }

  /** Returns the transactions that hold locks in this region. */
  public TxnLoop txns() {
    return paths.txns();
  }

  public long lastRevision() {
    return machine.lastRevision();
  }

  /** Returns the size of all versions; an estimate until the replica is counted. */
  public long approximateBytes() {
    return machine.store().approximateBytes();
  }

  /** Returns whether the size is unknown, and a count in the background will find it. */
  public boolean awaitsCount() {
    return machine.store().awaitsCount();
  }
}
