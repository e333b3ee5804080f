package io.quorate.region.serve.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.CheckTxnRequest;
import io.quorate.proto.LockInfo;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.ScanLocksRequest;
import io.quorate.proto.ScanLocksResponse;
import io.quorate.proto.TxnHeartbeatRequest;
import io.quorate.proto.TxnStateResponse;
import io.quorate.region.command.Result;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.command.txn.PrimaryTxnCommand;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.call.WriteQueue;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.transaction.Lock;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.LockTable;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.TxnLimits;
import io.quorate.region.transaction.TxnRecord;
import io.quorate.region.transaction.WriteLock;
import io.quorate.region.wire.TxnMessages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Answers queries about transactions that hold locks in a region while this replica is the leader:
 * their state, heartbeats and expired locks. Runs on the region's mailbox, except for methods
 * marked as thread-safe.
 */
public final class TxnLoop {
  /**
   * Recent pushes of a transaction's least commit revision.
   *
   * @param at time of the last push
   * @param to revision above which it was pushed
   * @param wanted greatest revision that readers in the queue want to push it above
   */
  private record Pushes(long at, long to, long wanted) {
    static final Pushes NONE = new Pushes(Long.MIN_VALUE / 2, 0, 0);
  }

  /**
   * How long the record of a committed transaction is left to its coordinator. The coordinator
   * deletes it after all keys are committed. Until then it may still request the outcome.
   */
  private static final long RECORD_TIMEOUT_MILLIS = 60_000;

  /**
   * Minimum time between two pushes of a transaction. Without it, steady readers could keep the
   * coordinator from committing forever.
   */
  private static final long PUSH_PAUSE_NANOS = 100_000_000;

  /** Most transactions end by themselves within this time. */
  private static final long YIELD_AFTER_MILLIS = 100;

  private final RegionContext context;
  private final RegionStore store;
  private final TxnAgeTracker ages;
  private final WriteQueue writes;
  private final Map<TxnId, Pushes> pushes = new HashMap<>();
  private final LockWaitLoop lockWaits;

  /** As of the last tick. */
  private volatile List<Overdue> yielding = List.of();

  public TxnLoop(RegionContext context, TxnAgeTracker ages, WriteQueue writes) {
    this.context = context;
    this.store = context.store();
    this.ages = ages;
    this.writes = writes;
    this.lockWaits = new LockWaitLoop(context, ages::age);
  }

  /** Returns the queue of requests that wait for locks. */
  public LockWaitLoop lockWaits() {
    return lockWaits;
  }

  /** Returns whether a tick has no work. Thread-safe. */
  public boolean isIdle() {
    return ages.isEmpty()
        && yielding.isEmpty()
        && store.locks().isEmpty()
        && !store.locks().hasCommitted()
        && lockWaits.isIdle();
  }

  /**
   * Starts the age of new transactions, removes those without locks or records, and serves waiting
   * requests.
   */
  public void tick(long now) {
    if (context.term() == 0) {
      ages.clear();
      return;
    }
    LockTable locks = store.locks();
    Set<TxnId> here = locks.holders();
    locks.committed(Integer.MAX_VALUE).forEach(record -> here.add(record.txn()));
    ages.retain(here, now);
    pushes.keySet().retainAll(here);
    lockWaits.serve(now);
    yielding = lockWaits.isIdle() ? List.of() : findYielding();
  }

  public void onLeadershipLost() {
    ages.clear();
    pushes.clear();
    yielding = List.of();
    lockWaits.onLeadershipLost();
  }

  /**
   * A transaction whose coordinator seems to be dead.
   *
   * @param ranges ranges of its locks in this region
   * @param old whether its locks have exceeded their TTL; if false, only its committed record is
   *     left here
   */
  public record Overdue(TxnId txn, long start, Bytes primary, List<KeyRange> ranges, boolean old) {}

  /** Returns overdue transactions, at most {@code limit}. Thread-safe. */
  public List<Overdue> overdue(int limit) {
    LockTable locks = store.locks();
    if (isIdle()) {
      return List.of();
    }
    long now = context.now();
    Map<TxnId, Overdue> found = new LinkedHashMap<>();
    for (TxnId txn : locks.holders()) {
      // Most transactions end before the first tick gives them an age.
      if (found.size() < limit && ages.age(txn) > 0) {
        expired(locks.locksOf(txn, KeyRange.ALL), now).ifPresent(one -> found.put(txn, one));
      }
    }
    for (TxnRecord record : locks.committed(limit)) {
      if (found.size() < limit && ages.age(record.txn()) >= RECORD_TIMEOUT_MILLIS) {
        found.putIfAbsent(
            record.txn(),
            new Overdue(record.txn(), record.start(), record.key(), List.of(), false));
      }
    }
    return List.copyOf(found.values());
  }

  /**
   * Returns transactions whose yielding locks have kept a writer waiting, at most {@code limit}.
   * Thread-safe.
   */
  public List<Overdue> yielding(int limit) {
    return yielding.stream().limit(limit).toList();
  }

  private List<Overdue> findYielding() {
    LockTable locks = store.locks();
    return locks.holders().stream()
        .filter(txn -> ages.age(txn) >= YIELD_AFTER_MILLIS)
        .map(txn -> locks.locksOf(txn, KeyRange.ALL))
        .filter(own -> own.stream().anyMatch(lockWaits::mustYield))
        .map(TxnLoop::overdue)
        .toList();
  }

  private static Overdue overdue(List<Lock> locks) {
    LockHolder holder = locks.get(0).lockHolder();
    return new Overdue(
        holder.txn(),
        holder.start(),
        holder.primary(),
        locks.stream().map(Lock::range).toList(),
        true);
  }

  /**
   * Returns the transaction with these locks if they have exceeded their TTL. A committed deletion
   * needs no coordinator any more, which has often ended with its command.
   */
  private Optional<Overdue> expired(List<Lock> locks, long now) {
    if (locks.isEmpty()) {
      return Optional.empty();
    }
    if (locks.stream()
        .anyMatch(lock -> lock instanceof WriteLock write && write.isCommittedDeletion())) {
      return Optional.of(overdue(locks));
    }
    LockHolder holder = locks.get(0).lockHolder();
    boolean alive = ages.age(holder.txn()) < holder.ttlMillis()
        || locks.stream()
            .anyMatch(lock -> lock instanceof WriteLock write
                && write.isPrimary()
                && ages.ttlLeft(write, now) > 0);
    return alive ? Optional.empty() : Optional.of(overdue(locks));
  }

  /** Returns the locks of a transaction that overlap the range, with their age. Thread-safe. */
  public List<LockInfo> locksOf(Bytes txnId, KeyRange range) {
    TxnId txn = TxnId.of(txnId);
    return store.locks().locksOf(txn, range).stream()
        .map(lock -> TxnMessages.lock(lock).setAgeMs(ages.age(txn)).build())
        .toList();
  }

  /** Returns whether one lock covers the range in order to delete it. Thread-safe. */
  public boolean isLockedForDeletion(KeyRange range) {
    WriteLock lock = store.locks().write(range.start());
    return lock != null && lock.intent().delete() && lock.range().contains(range);
  }

  /** Returns the number of locks. Thread-safe. */
  public int open() {
    return store.locks().size();
  }

  /** Returns the age in milliseconds of the oldest transaction with locks. Thread-safe. */
  public long oldest() {
    return store.locks().isEmpty()
        ? 0
        : store.locks().holders().stream().mapToLong(ages::age).max().orElse(0);
  }

  // ------------------------------------------------------------------ queries

  public void handle(Call call) {
    Request message = call.request().message();
    switch (message.getBodyCase()) {
      case CHECK_TXN -> check(call, message.getCheckTxn());
      case TXN_HEARTBEAT -> heartbeat(call, message.getTxnHeartbeat());
      case SCAN_LOCKS -> scan(call, message.getScanLocks());
      default ->
        throw new IllegalStateException("not a transaction request: " + message.getBodyCase());
    }
  }

  private void check(Call call, CheckTxnRequest request) {
    TxnId txn = TxnMessages.id(request.getTxnId());
    Bytes primary = Bytes.of(request.getPrimary());
    long start = request.getStartRevision();
    // Apply continues on another thread. So read in the order of what excludes what: a transaction
    // that is too old locks nothing afterwards, and a lock that is released has left its record.
    boolean tooOld = start < store.gcSafePoint() || start <= store.locks().minStart();
    LockTable locks = store.locks();
    WriteLock lock = lock(locks, primary, txn);
    TxnRecord record = locks.record(primary, txn);
    if (record != null) {
      report(call, Result.TxnState.of(record), 0);
    } else if (lock == null && !request.getRollBackAbsent()) {
      report(call, Result.TxnState.ABSENT, 0);
    } else if (lock == null && tooOld) {
      report(call, new Result.TxnState(Result.TxnState.Kind.ROLLED_BACK, 0, List.of()), 0);
    } else if (lock == null) {
      submit(call, new PrimaryTxnCommand.Abandon(txn, start, primary), 0);
    } else {
      checkLive(call, lock, request.getPushAbove());
    }
  }

  private void checkLive(Call call, WriteLock lock, long above) {
    long now = context.now();
    Pushes before = pushes.getOrDefault(lock.txn(), Pushes.NONE);
    boolean pushing = above >= lock.minCommit();
    if (pushing && above > before.to() && now - before.at() < PUSH_PAUSE_NANOS) {
      long wanted = Math.max(above, before.wanted());
      pushes.put(lock.txn(), new Pushes(before.at(), before.to(), wanted));
      lockWaits.awaitUnlocked(
          call,
          lock.range(),
          before.at() + PUSH_PAUSE_NANOS,
          free -> check(call, call.request().message().getCheckTxn()));
      return;
    }
    long left = ages.ttlLeft(lock, now);
    if (left == 0) {
      submit(
          call,
          new PrimaryTxnCommand.Abandon(lock.txn(), lock.lockHolder().start(), lock.key()),
          0);
    } else if (pushing) {
      // Push far enough for all readers that wait for the next push.
      long to = Math.max(above, before.wanted());
      pushes.put(lock.txn(), new Pushes(above > before.to() ? now : before.at(), to, 0));
      submit(call, new PrimaryTxnCommand.Push(lock.txn(), lock.key(), to), left);
    } else {
      report(call, live(lock), left);
    }
  }

  /**
   * A {@linkplain TxnRecord#isFence fence} lets a resolver of old locks release them. Every other
   * caller would take it for the outcome, and so learns only that there is no record.
   */
  private static TxnStateResponse forCaller(Call call, TxnStateResponse state) {
    boolean fence = state.hasRolledBack() && state.getSpansCount() == 0;
    return fence && !call.request().message().getCheckTxn().getRollBackAbsent()
        ? TxnMessages.state(Result.TxnState.ABSENT, 0)
        : state;
  }

  private static Result.TxnState live(WriteLock lock) {
    return new Result.TxnState(Result.TxnState.Kind.LIVE, lock.minCommit(), lock.spans());
  }

  private static @Nullable WriteLock lock(LockTable locks, Bytes primary, TxnId txn) {
    WriteLock lock = locks.write(primary);
    return lock != null && lock.txn().equals(txn) ? lock : null;
  }

  private void heartbeat(Call call, TxnHeartbeatRequest request) {
    TxnId txn = TxnMessages.id(request.getTxnId());
    Bytes primary = Bytes.of(request.getPrimary());
    long now = context.now();
    long ttl = Math.max(1, Math.min(request.getTtlMs(), TxnLimits.MAX_TTL_MILLIS));
    LockTable locks = store.locks();
    WriteLock lock = lock(locks, primary, txn);
    TxnRecord record = locks.record(primary, txn);
    if (record != null) {
      report(call, Result.TxnState.of(record), 0);
    } else if (lock == null) {
      report(call, Result.TxnState.ABSENT, 0);
    } else {
      long until = now + ttl * 1_000_000L;
      ages.heartbeat(txn, now, until);
      report(call, live(lock), ages.ttlLeft(lock, now));
    }
  }

  private void report(Call call, Result.TxnState state, long ttlLeft) {
    if (context.ownsKeys(call)) {
      call.respond(
          Response.newBuilder().setTxnState(forCaller(call, TxnMessages.state(state, ttlLeft))));
    } else {
      call.fail(context.errors().epochMismatch());
    }
  }

  /**
   * Proposes a command that decides the transaction. Its outcome becomes the response of the call.
   */
  private void submit(Call call, TransactionCommand command, long ttlLeft) {
    writes.add(call.as(command, response -> {
      if (ttlLeft > 0 && response.getTxnState().hasLive()) {
        response.getTxnStateBuilder().getLiveBuilder().setTtlLeftMs((int) ttlLeft);
      } else if (response.hasTxnState()) {
        response.setTxnState(forCaller(call, response.getTxnState()));
      }
    }));
  }

  private void scan(Call call, ScanLocksRequest request) {
    int limit = request.getLimit() <= 0
        ? TxnLimits.DEFAULT_SCANNED
        : Math.min(request.getLimit(), TxnLimits.MAX_SCANNED);
    var range = Wire.range(request.getRange());
    LockTable locks = store.locks();
    List<Lock> found = new ArrayList<>(locks.writes(range, limit + 1));
    found.addAll(locks.reads(range));
    ScanLocksResponse.Builder response =
        ScanLocksResponse.newBuilder().setMore(found.size() > limit);
    found.stream()
        .limit(limit)
        .forEach(lock -> response.addLocks(TxnMessages.lock(lock).setAgeMs(ages.age(lock.txn()))));
    locks.records(range, limit).forEach(record -> response.addRecords(TxnMessages.record(record)));
    if (context.ownsKeys(call)) {
      call.respond(Response.newBuilder().setScanLocks(response));
    } else {
      call.fail(context.errors().epochMismatch());
    }
  }
}
