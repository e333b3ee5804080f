package io.quorate.region.serve;

import io.quorate.admission.BackgroundBudget;
import io.quorate.concurrent.Futures;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionError;
import io.quorate.model.RequestKind;
import io.quorate.model.RequestLimits;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.WriteDelay;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.Put;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.command.Txn;
import io.quorate.region.command.lease.LeaseOwnerCommand;
import io.quorate.region.command.txn.LastAgentCommit;
import io.quorate.region.command.txn.OnePhaseCommit;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.command.txn.ResolveLocks;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.oracle.OracleState;
import io.quorate.region.order.Admission;
import io.quorate.region.order.Footprint;
import io.quorate.region.serve.call.Alarm;
import io.quorate.region.serve.call.BackgroundSlots;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.call.RegionRequest;
import io.quorate.region.serve.call.StageTimes;
import io.quorate.region.serve.lease.LeaseLoop;
import io.quorate.region.serve.lease.LeaseRegistrar;
import io.quorate.region.serve.read.ReadLoop;
import io.quorate.region.serve.read.Reader;
import io.quorate.region.serve.txn.DeletionSteps;
import io.quorate.region.serve.txn.LockWaitLoop;
import io.quorate.region.serve.watch.Resolver;
import io.quorate.region.serve.write.WriteLoop;
import io.quorate.region.split.LoadSample;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.TxnLimits;
import io.quorate.region.wire.Parsed;
import io.quorate.region.wire.Requests;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Admits or rejects requests, and passes each on to the write, read, lease or transaction path.
 * Runs on the region's mailbox.
 */
final class AdmissionController {
  /** Number of waiting reads and writes from which background work gets less time. */
  private static final int LONG_QUEUE = 64;

  /** A request's wait for the region's thread from which background work gets less time. */
  private static final long LONG_WAIT_NANOS = 5_000_000;

  private final RegionContext context;
  private final RegionHostConfig config;
  private final RequestLimits limits;
  private final Oracle oracle;
  private final SpaceGate space;
  private final DeletionAdmission deletionSpace;
  private final WriteSizeCheck sizes;
  private final WriteThrottle throttle;
  private final Alarm alarm;
  private final BackgroundBudget budget;
  private final BackgroundRequests background;
  private final RegionStore store;
  private final Paths paths;
  private final LoadSample load;
  private final long selfReplica;

  /** Request paths that admitted requests are passed to. */
  record Paths(
      WriteLoop writes,
      ReadLoop reads,
      Reader reader,
      Resolver resolver,
      LeaseLoop leases,
      LeaseRegistrar registrar,
      LockWaitLoop lockWaits,
      DeletionSteps deletions,
      ElectionWait elections) {}

  AdmissionController(
      RegionContext context,
      StoreServices services,
      Paths paths,
      LoadSample load,
      long selfReplica) {
    this.context = context;
    this.config = services.config();
    this.limits = NamespaceKeys.of(context.descriptor().range()) == NamespaceKeys.DEFAULT
        ? config.requestLimits()
        : config.requestLimits().withPrefixMargin();
    this.oracle = services.oracle();
    this.space = services.space();
    this.deletionSpace = new DeletionAdmission(context, space.deletions());
    this.sizes = new WriteSizeCheck(context, services.scanThreads(), limits.bytes());
    this.throttle = services.throttle();
    this.alarm = services.alarm();
    this.budget = services.background();
    this.background = new BackgroundRequests(new BackgroundSlots(context, budget, alarm));
    this.store = context.store();
    this.paths = paths;
    this.load = load;
    this.selfReplica = selfReplica;
  }

  /**
   * Returns whether {@link #admit} may read keys or leases from disk for the request. Thread-safe.
   */
  static boolean mayReadDisk(Request request) {
    if (request.hasPut()) {
      PutRequest put = request.getPut();
      return put.getLease() != 0 || put.getIgnoreValue() || put.getIgnoreLease();
    }
    return !request.hasGet() && !request.hasRange() && !request.hasUpdate() && !request.hasAppend();
  }

  void admit(RegionRequest request, Consumer<Response> sink) {
    Request message = request.message();
    long timeout = message.getTimeoutMs() == 0
        ? config.defaultTimeout().toNanos()
        : message.getTimeoutMs() * 1_000_000L;
    long now = context.now();
    long deadline = now + timeout;
    request.reached(StageTimes.Stage.MAILBOX, now);
    if (context.term() == 0 && !message.getRange().getSerializable()) {
      paths.elections().afterElection(() -> admit(request, sink, deadline));
      return;
    }
    if (BackgroundRequests.includes(message)) {
      background.admit(request, sink, (admitted, respond) -> admit(admitted, respond, deadline));
      return;
    }
    if (RequestKind.of(message).isForeground()) {
      budget.onRequest(now);
      StageTimes times = request.times();
      if (paths.writes().queued() + paths.reads().waiting() >= LONG_QUEUE
          || (times != null && times.nanos(StageTimes.Stage.MAILBOX) >= LONG_WAIT_NANOS)) {
        budget.onQueueing(now);
      }
    }
    admit(request, sink, deadline);
  }

  private void admit(RegionRequest request, Consumer<Response> sink, long deadline) {
    Request message = request.message();
    Parsed parsed = Requests.parse(message, limits);
    switch (parsed.kind()) {
      case REFUSED -> Call.reject(request, sink, ((Parsed.Refused) parsed).refusal());
      case GET -> {
        Call call = Call.of(request, sink, deadline, Footprint.of(((Parsed.Get) parsed).key()));
        if (admitted(call, true)) {
          paths.reads().addGet(call);
        }
      }
      case RANGE -> {
        Parsed.Range range = (Parsed.Range) parsed;
        admitRange(Call.of(request, sink, deadline, range.query()), range.serializable());
      }
      case LEASES -> {
        Parsed.Leases leases = (Parsed.Leases) parsed;
        Footprint footprint = message.hasKeyTimeToLive()
            ? leases.footprint()
            : leases.footprint().ofLeasesIn(context.descriptor().range());
        Call call = Call.of(request, sink, deadline, footprint);
        if (admitted(call, true)) {
          paths.reads().addGet(call);
        }
      }
      case TXNS -> {
        Parsed.Txns txns = (Parsed.Txns) parsed;
        Call call = Call.of(request, sink, deadline, txns.footprint());
        if (!waitsForRevision(call, txns.claims(), () -> admitTxnQuery(call))) {
          admitTxnQuery(call);
        }
      }
      case WRITE -> {
        Command command =
            paths.leases().withinBounds(withinLevel(((Parsed.Write) parsed).command()));
        Call call =
            Call.of(request, sink, deadline, command, context.descriptor().range());
        paths.leases().followRevocation(call);
        admitWrite(call, command, 0);
      }
    }
  }

  private Command withinLevel(Command command) {
    return command instanceof Prewrite prewrite && oracle.featureLevel() < Protocol.SHARED_UPDATES
        ? prewrite.withoutSharing()
        : command;
  }

  private void admitTxnQuery(Call call) {
    if (!admitted(call, true)) {
      return;
    }
    if (call.request().message().hasLockWait()) {
      // The response is only a hint, so leadership need not be confirmed.
      paths.lockWaits().handle(call);
    } else {
      paths.reads().addGet(call);
    }
  }

  /** A reason for a write to wait. */
  private interface Wait {
    /**
     * Returns whether it has taken the call, and will run {@code resume} on the mailbox or respond
     * itself.
     */
    boolean takes(Call call, Command command, Runnable resume);
  }

  private record NamedWait(WriteDelay cause, Wait condition) {}

  /** What a write may wait for, in this order. */
  private final List<NamedWait> waits = List.of(
      new NamedWait(WriteDelay.PLACEMENT_DRIVER, this::waitsForRevision),
      new NamedWait(WriteDelay.SIZE_CHECK, this::waitsForSizeCheck),
      new NamedWait(WriteDelay.COMPACTIONS, this::waitsForThrottle),
      new NamedWait(WriteDelay.RANGE_DELETION, this::waitsForDeletion));

  /**
   * Takes a write through the waits from the given one on. The checks follow without a pause, so
   * they hold when it is queued.
   */
  private void admitWrite(Call call, Command command, int firstWait) {
    for (int i = firstWait; i < waits.size(); i++) {
      int next = i + 1;
      NamedWait wait = waits.get(i);
      if (wait.condition().takes(call, command, () -> resumeWrite(call, command, next))) {
        call.request().setDelay(wait.cause(), context.now());
        return;
      }
    }
    if (admitted(call, true)
        && hasDiskSpace(call, command)
        && deletionSpace.admit(call)
        && mayGrant(call, command)
        && mayLock(call, command)) {
      route(call, command);
    }
  }

  private void resumeWrite(Call call, Command command, int nextWait) {
    call.request().setDelay(null, context.now());
    admitWrite(call, command, nextWait);
  }

  private boolean waitsForRevision(Call call, Command command, Runnable resume) {
    return command instanceof TransactionCommand txn
        && waitsForRevision(call, txn.claims(), resume);
  }

  /**
   * PD must have assigned the revision that a request names. A lock or commit at a future revision
   * would block all other requests, and keep the store from starting. From a trusted caller, a
   * revision slightly above the newest one known here is accepted without a request to PD, since
   * other stores may learn of it first.
   */
  private boolean waitsForRevision(Call call, long revision, Runnable resume) {
    long tolerance = call.request().message().getUntrusted() ? 0 : TxnLimits.MAX_AHEAD;
    if (revision <= oracle.newestKnown().revision() + tolerance) {
      return false;
    }
    checkWithOracle(
        call,
        resume,
        state ->
            revision > state.revision() ? Optional.of(Refusal.FUTURE_REVISION) : Optional.empty());
    return true;
  }

  private void checkWithOracle(
      Call call, Runnable resume, Function<OracleState, Optional<Refusal>> check) {
    Futures.onComplete(
        oracle.current(),
        (state, failure) -> context.post(() -> {
          if (state == null) {
            call.fail(context.errors().noOracle(String.valueOf(failure)));
          } else {
            check.apply(state).ifPresentOrElse(call::refuse, resume);
          }
        }));
  }

  /** Only writes that add data wait for the store's throttle, so commits and deletions pass. */
  private boolean waitsForThrottle(Call call, Command command, Runnable resume) {
    long delay = command.addsData() && context.term() != 0
        ? throttle.reserve(call.bytes(), context.now())
        : 0;
    if (delay == WriteThrottle.REFUSED) {
      call.fail(context.errors().busy("the store's compactions are behind its writes"));
    } else if (delay > 0) {
      alarm.after(delay, () -> context.post(resume));
    }
    return delay != 0;
  }

  private boolean waitsForSizeCheck(Call call, Command command, Runnable resume) {
    return sizes.delay(call, command, resume);
  }

  private boolean waitsForDeletion(Call call, Command command, Runnable resume) {
    return paths.deletions().delay(call, resume);
  }

  /**
   * Returns whether the region or its store holds too many locks or transaction records to accept
   * another prewrite.
   */
  private boolean isFull(Command command) {
    if (command instanceof LastAgentCommit last) {
      OnePhaseCommit commit = last.commit();
      return isFull(new LockHolder(commit.txn(), commit.start(), last.primary(), 0), last.weight());
    }
    return command instanceof Prewrite prewrite && isFull(prewrite.lockHolder(), prewrite.weight());
  }

  private boolean isFull(LockHolder holder, int weight) {
    return !store
            .memory()
            .admitsLocks(
                NamespaceKeys.of(context.descriptor().range()), holder, weight, context.now())
        || store.locks().size() >= TxnLimits.MAX_LOCKS
        || store.locks().recordCount() >= TxnLimits.MAX_RECORDS;
  }

  private void admitRange(Call call, boolean serializable) {
    long revision = call.query().revision();
    // A serializable read at a revision that this replica does not have yet is served as a
    // linearizable read. So is any during the replay after a crash.
    boolean local = serializable
        && !paths.resolver().isReplaying()
        && revision <= paths.reader().newestLocal();
    if (admitted(call, !local)) {
      if (local && revision > 0 && !call.mayReadBelowCompacted()) {
        paths.reads().addLocal(call, revision);
      } else if (local) {
        paths.reader().local(call);
      } else {
        paths.reads().addSnapshot(call, revision);
      }
    }
  }

  /** A grant of a lease that exists adds none, and may be the retry of the one that created it. */
  private boolean mayGrant(Call call, Command command) {
    if (command instanceof LeaseOwnerCommand.Grant grant
        && !store
            .memory()
            .admitsLease(NamespaceKeys.of(context.descriptor().range()), context.now())
        && context.read(call, () -> store.leases().owned(grant.id()) == null).orElse(false)) {
      call.refuse(Refusal.TOO_MANY_LEASES);
    }
    return !call.hasResponded();
  }

  private boolean mayLock(Call call, Command command) {
    Optional<Refusal> conflict =
        queueConflict(call, command).or(() -> paths.lockWaits().checkReserved(call));
    if (isFull(command)) {
      call.fail(context.errors().busy("the region or its store holds too many transaction locks"));
    } else {
      conflict.ifPresent(call::refuse);
    }
    return !call.hasResponded();
  }

  private void route(Call call, Command command) {
    if (command instanceof ResolveLocks resolve) {
      paths.deletions().resolve(call, resolve);
    } else if (!call.idempotencyKey().repeated() && mayPassReadLocks(command, call)) {
      paths.reads().addSnapshot(call, 0);
    } else if (LeaseRegistrar.namesLeases(command)) {
      paths.registrar().admit(call);
    } else if (call.idempotencyKey().repeated()) {
      // The current state does not show whether an earlier attempt was applied. Only the log does.
      paths.writes().add(call);
    } else if (command instanceof Txn txn && txn.isReadOnly()) {
      paths.reads().addSnapshot(call, 0);
    } else if (mayBeReadOnly(command, call)
        && paths.writes().touchesNothing(call.footprint())
        && store
            .commands()
            .tryReadOnly(command, Long.MAX_VALUE - 1, 0, /* resultBytes= */ 0)
            .isPresent()) {
      // In the current state the command writes nothing. If this still holds at the revision of the
      // read, the read is the response.
      paths.reads().addSnapshot(call, 0);
    } else {
      paths.writes().add(call);
    }
  }

  /**
   * Refuses a write if disk space ran out. A retried write passes: an earlier attempt may have been
   * applied, and only the log shows it. At the quota of a namespace it ends as unknown instead,
   * since any client can call its writes retries.
   */
  private boolean hasDiskSpace(Call call, Command command) {
    RegionDescriptor region = store.epochState().descriptor();
    if (command.addsData()
        && (call.idempotencyKey().repeated()
            ? space.isTenantOverQuota(region)
            : space.refuses(region))) {
      call.refuse(Refusal.NO_SPACE);
    }
    return !call.hasResponded();
  }

  /**
   * Returns a refusal if the transaction would overtake another request. A retried request is never
   * refused: an earlier attempt may have been applied.
   */
  private Optional<Refusal> queueConflict(Call call, Command command) {
    if (call.idempotencyKey().repeated()) {
      return Optional.empty();
    }
    LockWaitLoop lockWaits = paths.lockWaits();
    if (command instanceof Prewrite prewrite) {
      return lockWaits.check(prewrite.lockHolder(), prewrite.what());
    }
    if (command instanceof LastAgentCommit last) {
      return lockWaits.check(last);
    }
    return command instanceof OnePhaseCommit write
        ? lockWaits.check(write.txn(), write.what(), /* atOnce= */ true)
        : Optional.empty();
  }

  /**
   * The log refuses a command if a key that any of its branches writes has a read lock. As a read,
   * it passes these locks if it writes nothing.
   */
  private boolean mayPassReadLocks(Command command, Call call) {
    if (store.locks().isEmpty() || !(command instanceof Txn || mayBeReadOnly(command, call))) {
      return false;
    }
    // The deletion of a range is too expensive to try.
    List<KeyRange> written = command.writes();
    return written.stream().allMatch(KeyRange::isSingle)
        && written.stream().anyMatch(key -> !store.locks().reads(key).isEmpty());
  }

  /** Returns whether the command may write nothing, and point reads suffice to find out. */
  private static boolean mayBeReadOnly(Command command, Call call) {
    if (command instanceof Put put) {
      return put.ignoreValue() || put.ignoreLease();
    }
    return (command instanceof DeleteRange || command instanceof Txn)
        && call.footprint().isPoints();
  }

  private boolean admitted(Call call, boolean needsLeader) {
    Optional<String> failure = context.failure();
    if (failure.isPresent()) {
      call.fail(new RegionError.Unavailable("the replica stopped: " + failure.get()));
      return false;
    }
    Request message = call.request().message();
    if (message.getReplicaId() != 0 && message.getReplicaId() != selfReplica) {
      call.fail(context.errors().notLeader());
      return false;
    }
    RegionStore.EpochState epochState = store.epochState();
    RegionDescriptor region = epochState.descriptor();
    KeyRange range = region.range();
    if (epochState.frozen()) {
      call.fail(context.errors().epochMismatch());
      return false;
    }
    Admission decision = Admission.decide(
        region.epoch().version(),
        range,
        context.term() != 0,
        needsLeader,
        message.getEpoch().getVersion(),
        call.footprint());
    switch (decision) {
      case NOT_LEADER -> call.fail(context.errors().notLeader());
      case WRONG_EPOCH -> call.fail(context.errors().epochMismatch());
      case OUT_OF_RANGE -> call.fail(context.errors().outOfRange());
      case ADMITTED -> recordLoad(call);
    }
    return !call.hasResponded();
  }

  private void recordLoad(Call call) {
    int place = load.offer(call.bytes());
    if (place >= 0) {
      Footprint footprint = call.footprint();
      load.keep(
          place,
          footprint.isPoints() && !footprint.keys().isEmpty()
              ? KeyRange.single(footprint.keys().get(0))
              : footprint.ranges().isEmpty()
                  ? context.descriptor().range()
                  : footprint.ranges().get(0));
    }
  }
}
