package io.quorate.region.serve;

import io.quorate.namespace.NamespaceKeys;
import io.quorate.raft.ReplicatedLog;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.Outcome;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.serve.call.BackgroundSlots;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.InternalCommands;
import io.quorate.region.serve.call.OutcomeResponder;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.expiry.KeyExpirer;
import io.quorate.region.serve.lease.LeaseHandover;
import io.quorate.region.serve.lease.LeaseLoop;
import io.quorate.region.serve.lease.LeaseRegistrar;
import io.quorate.region.serve.read.ReadLoop;
import io.quorate.region.serve.read.Reader;
import io.quorate.region.serve.txn.DeletionSteps;
import io.quorate.region.serve.txn.TxnAgeTracker;
import io.quorate.region.serve.txn.TxnLoop;
import io.quorate.region.serve.watch.Resolver;
import io.quorate.region.serve.watch.WatchAdmission;
import io.quorate.region.serve.write.Handover;
import io.quorate.region.serve.write.InFlightWrites;
import io.quorate.region.serve.write.WriteLoop;
import io.quorate.region.serve.write.WriteResponder;
import io.quorate.region.split.LoadSample;
import java.util.List;
import java.util.function.Function;

/**
 * The request paths of one region: writes, reads, leases and transactions. Connects them and
 * notifies each of changes of the region. Runs on the region's mailbox, except for methods marked
 * as thread-safe.
 */
final class RequestPaths {
  private final RegionContext context;
  private final OutcomeResponder responder;
  private final InFlightWrites inFlight;
  private final WriteLoop writes;
  private final ReadLoop reads;
  private final Handover handover;
  private final InternalCommands commands;
  private final LeaseLoop leases;
  private final LeaseHandover leaseHandover;
  private final LeaseRegistrar registrar;
  private final KeyExpirer expirer;
  private final TxnLoop txns;
  private final WatchAdmission watches;
  private final AdmissionController admission;
  private final ActiveRegions.Member activity;
  /** Whether the next tick has work. */
  private volatile boolean busy;

  private volatile int queuedWrites;

  /** @param watches creates the admission of watches from the writes in flight */
  RequestPaths(
      RegionContext context,
      StoreServices services,
      ReplicatedLog<EntryResult> raft,
      LoadSample load,
      Function<InFlightWrites, WatchAdmission> watches) {
    RegionHostConfig config = services.config();
    Oracle oracle = services.oracle().in(NamespaceKeys.of(context.descriptor().range()));
    this.context = context;
    TxnAgeTracker ages = new TxnAgeTracker(context);
    this.responder = new OutcomeResponder(context.errors(), ages::age, this::onOutcome);
    this.inFlight = new InFlightWrites(context);
    WriteResponder applied = new WriteResponder(context, responder, services.scanThreads());
    this.writes = new WriteLoop(context, config, oracle, raft, services.alarm(), inFlight, applied);
    this.handover = new Handover(context, raft, services.moves().handoverPause().toNanos());
    this.watches = watches.apply(inFlight);
    DeletionAdmission space = new DeletionAdmission(context, services.space().deletions());
    this.commands = new InternalCommands(
        context, space.before(writes), services.leases().config().callTimeout());
    BackgroundSlots slots = new BackgroundSlots(context, services.background(), services.alarm());
    this.leases = new LeaseLoop(context, services.leases(), commands, slots);
    this.leaseHandover = new LeaseHandover(
        context, leases, services.leases().times(), raft.self().store());
    this.registrar = new LeaseRegistrar(
        context, services.leases(), writes, commands, config.maxRevisionRetries());
    this.expirer = new KeyExpirer(
        context, services.leases().expiryClock(), oracle, services.scanThreads(), commands, slots);
    this.txns = new TxnLoop(context, ages, writes);

    Resolver resolver = this.watches.resolver();
    Reader reader = newReader(services, oracle, resolver);
    this.reads = new ReadLoop(
        context,
        config,
        oracle,
        raft,
        reader,
        inFlight,
        new ReadLoop.LeaderQueries(this::respondToLeaseQuery, txns::handle),
        services.readRounds());
    DeletionSteps deletions = new DeletionSteps(
        context, writes, commands, slots, reader::count, space::tryCharge, this.watches::isWatched);
    ElectionWait waiting = new ElectionWait(context, raft, config.maxWaitingReads());
    var paths = new AdmissionController.Paths(
        writes, reads, reader, resolver, leases, registrar, txns.lockWaits(), deletions, waiting);
    this.admission =
        new AdmissionController(context, services, paths, load, raft.self().replica());
    this.activity = services.active().member(context.descriptor().id(), this::needsTicks);
  }

  private Reader newReader(StoreServices services, Oracle oracle, Resolver resolver) {
    return new Reader(
        context,
        services.config(),
        oracle,
        services.readerThreads(),
        services.scanThreads(),
        this::submit,
        resolver,
        responder);
  }

  /** Continues a command that was tried as a read, and turned out to write. */
  private void submit(Call call) {
    if (LeaseRegistrar.namesLeases(call.command())) {
      registrar.admit(call);
    } else {
      writes.add(call);
    }
  }

  private void onOutcome(Call call, Outcome outcome) {
    txns.lockWaits().onOutcome(call, outcome);
  }

  private void respondToLeaseQuery(Call call) {
    if (call.request().message().hasKeyTimeToLive()) {
      expirer.respondWithRemainingTime(call);
    } else {
      leases.handle(call);
    }
  }

  AdmissionController admission() {
    return admission;
  }

  /** Thread-safe. */
  OutcomeResponder responder() {
    return responder;
  }

  /** Thread-safe. */
  WatchAdmission watches() {
    return watches;
  }

  LeaseLoop leases() {
    return leases;
  }

  InternalCommands commands() {
    return commands;
  }

  KeyExpirer expirer() {
    return expirer;
  }

  TxnLoop txns() {
    return txns;
  }

  Handover handover() {
    return handover;
  }

  /** Returns the number of commands that are not proposed yet. Thread-safe. */
  int queuedWrites() {
    return queuedWrites;
  }

  /** Returns whether {@link #tick} has work. Thread-safe. */
  boolean isDue(long now) {
    return busy || leases.isDue(now) || expirer.isDue(now) || !txns.isIdle();
  }

  /**
   * Returns whether the replica has work or a deadline. On a leader, only a task of the mailbox
   * leads to that. Thread-safe.
   */
  private boolean needsTicks() {
    return busy
        || leases.count() > 0
        || expirer.hasDeadline()
        || !txns.isIdle()
        || context.store().mergeState().isUnderWay()
        || watches.needsTicks();
  }

  /** Checks deadlines. */
  void tick() {
    long now = context.now();
    registrar.tick(now);
    leases.tick(now);
    expirer.tick();
    txns.tick(now);
    writes.tick(now);
    reads.tick(now);
  }

  /** Continues all paths after a batch of tasks. */
  void pump() {
    if (inFlight.takeChanged()) {
      reads.release();
    }
    handover.step(writes);
    if (!handover.isUnderWay()) {
      writes.pump(context.now());
    }
    reads.pump();
    watches.pump();
    queuedWrites = writes.queued();
    busy = !writes.isIdle() || !reads.isIdle() || !registrar.isIdle() || handover.isUnderWay();
    activity.update();
  }

  /**
   * Called when this replica is the leader of the term and has applied everything that earlier
   * terms committed.
   */
  void onLeading(long term) {
    writes.onLeading(term);
    leaseHandover.onLeading(term);
    expirer.restart();
    reads.release();
  }

  void onLeadershipLost() {
    boolean planned = handover.isUnderWay();
    handover.onLeadershipLost();
    registrar.onLeadershipLost();
    leaseHandover.onLeadershipLost(planned);
    expirer.stop();
    txns.onLeadershipLost();
    writes.onLeadershipLost();
    reads.onLeadershipLost();
  }

  /** Called after a split or a merge has changed the region's range. */
  void onRangeChanged() {
    if (context.term() != 0) {
      writes.onSplit();
      leaseHandover.onRangeChanged();
      expirer.restart();
    }
    reads.release();
  }

  /** Called after the region was merged into its left neighbour. */
  void onEnded() {
    expirer.stop();
    writes.onSplit();
    reads.release();
  }

  void onLeasesChanged(List<LeaseChange.Owned> changes) {
    leases.onChanged(changes);
  }

  /** Responds to calls with a pending proposal before the replica is closed. */
  void abandon() {
    writes.abandon();
    activity.close();
  }
}
