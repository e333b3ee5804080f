package io.quorate.region.serve.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.RangeSet;
import io.quorate.model.Wire;
import io.quorate.proto.LockWaitRequest;
import io.quorate.proto.LockWaitResponse;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Response;
import io.quorate.region.command.Command;
import io.quorate.region.command.LeaseCommand;
import io.quorate.region.command.LockConflicts;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.Result;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.command.Txn;
import io.quorate.region.command.lease.ExpireKeys;
import io.quorate.region.command.lease.LeaseKeyCommand;
import io.quorate.region.command.txn.LastAgentCommit;
import io.quorate.region.lease.Registration;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.transaction.Claim;
import io.quorate.region.transaction.Claim.Kind;
import io.quorate.region.transaction.Lock;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.LockQueue;
import io.quorate.region.transaction.ReadLock;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.TxnKeyError;
import io.quorate.region.transaction.WriteLock;
import io.quorate.region.wire.TxnMessages;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Runs the {@link LockQueue} of a region's leader: gives places to the requests that have met a
 * conflict, and refuses the locks that would overtake them. Runs on the region's mailbox, except
 * for methods marked otherwise.
 */
public final class LockWaitLoop {
  /** A waiting request and its continuation. */
  private record Parked(Call call, Served then) {}

  /** Continuation of a request that waited for locks. */
  interface Served {
    /** Called when the wait has ended, with whether the keys are free. */
    void send(boolean free);
  }

  /**
   * Time for a client to use its turn, or to wait again for it. A client that dies meanwhile delays
   * the others by this time.
   */
  private static final long GRANT_NANOS = 400_000_000;

  /**
   * The turn of a user who may not write all its keys. Its read locks yield after this time too.
   */
  private static final long SHORT_GRANT_NANOS = 100_000_000;

  /** A refused write is sent again only when the first lock is gone, and a dead one lasts 3 s. */
  private static final long REFUSED_NANOS = 5_000_000_000L;

  private static final int MAX_TIMEOUT_MILLIS = 1000;

  private final RegionContext context;
  private final RegionStore store;
  private final ToLongFunction<TxnId> ages;
  private final WriteClaims claims;
  private final LockQueue<Parked> queue = new LockQueue<>(GRANT_NANOS);

  // Copies of the queue's state for other threads.
  private volatile boolean awaited;
  private volatile boolean hasRefused;

  /** @param ages returns the age of a transaction's locks in milliseconds */
  LockWaitLoop(RegionContext context, ToLongFunction<TxnId> ages) {
    this.context = context;
    this.store = context.store();
    this.ages = ages;
    this.claims = new WriteClaims(store);
  }

  /** Returns whether no request waits, so that a tick has no work. Thread-safe. */
  boolean isIdle() {
    return !awaited;
  }

  /** Called on the apply thread after locks were added or released. */
  public void onApplied(List<LockChange> changes) {
    if (awaited) {
      List<LockChange> seen = List.copyOf(changes);
      context.post(() -> onChanged(seen));
    }
  }

  private void onChanged(List<LockChange> changes) {
    Set<Bytes> keys = new HashSet<>();
    boolean wide = false;
    for (LockChange change : changes) {
      if (change instanceof LockChange.Write write) {
        keys.add(write.key());
        if (write.now() != null) {
          queue.locked(write.now().range(), write.now().txn());
        }
      } else if (change instanceof LockChange.Read read) {
        KeyRange range = read.lock().range();
        keys.add(range.start());
        wide |= !range.isSingle();
        if (read.held()) {
          queue.locked(range, read.lock().txn());
        }
      }
    }
    if (wide) {
      serve(context.now());
    } else {
      serve(keys);
    }
  }

  /** Continues the requests whose turn has come or whose waiting time has ended. */
  void serve(long now) {
    if (awaited) {
      resume(queue.due(store.locks(), now));
    }
  }

  private void serve(Collection<Bytes> changedKeys) {
    // Set the flag before the locks are checked, so that every later change of the locks serves the
    // queue.
    awaited = true;
    resume(queue.due(changedKeys, store.locks(), context.now()));
  }

  private void resume(List<LockQueue.Served<Parked>> due) {
    awaited = !queue.isIdle();
    hasRefused = queue.hasRefused();
    due.forEach(served -> served.what().then().send(served.free()));
  }

  void onLeadershipLost() {
    awaited = false;
    hasRefused = false;
    queue.takeAll().forEach(parked -> parked.call().fail(context.errors().notLeader()));
  }

  // ------------------------------------------------------------------ writes without locks

  /**
   * Called before a call gets its outcome. A write that has met locks takes a place, and any other
   * outcome ends it. Thread-safe, never blocks.
   */
  public void onOutcome(Call call, Outcome outcome) {
    if (call.isGet() || call.isRange()) {
      return;
    }
    List<Lock> met = locksMet(outcome);
    if (call.command() instanceof ExpireKeys expiry) {
      boolean again = outcome instanceof Outcome.Done done
          && done.result() instanceof Result.Leased result
          && result.more();
      if (again || hasRefused) {
        asLeader(() -> expiry.keys().forEach(key -> onExpired(key, again)));
      }
    } else if (outcome instanceof Outcome.Refused refused && isReserved(refused.refusal())) {
      asLeader(() -> queue.addRefused(
          claims.of(call, met).with(WriteClaims.owner(call), Claim.MET_RESERVATION),
          context.now() + GRANT_NANOS,
          GRANT_NANOS));
    } else if (!met.isEmpty() && takesPlace(call.command())) {
      long grantNanos = call.request().message().getUntrusted() ? SHORT_GRANT_NANOS : GRANT_NANOS;
      asLeader(
          () -> queue.addRefused(claims.of(call, met), context.now() + REFUSED_NANOS, grantNanos));
    } else if (hasRefused && takesPlace(call.command())) {
      asLeader(() -> queue.leave(WriteClaims.owner(call), WriteClaims.kind(call.command())));
    }
  }

  private static boolean isReserved(Refusal refusal) {
    return refusal.code() == RefusalCode.LOCKED
        && refusal.txnKeyError() instanceof TxnKeyError.Conflict;
  }

  /** A transaction asks for its places itself. One that only reads passes locks. */
  private static boolean takesPlace(Command command) {
    if (command instanceof LeaseCommand) {
      return command instanceof LeaseKeyCommand.Close
          || command instanceof LeaseKeyCommand.DeleteKeys;
    }
    return !(command instanceof TransactionCommand
        || (command instanceof Txn txn && txn.isReadOnly()));
  }

  /** A write that waits for a committed deletion, which may take minutes, must not hold others. */
  private static List<Lock> locksMet(Outcome outcome) {
    return outcome instanceof Outcome.Refused refused
            && refused.refusal().txnKeyError() instanceof TxnKeyError.Locks met
            && met.locks().stream()
                .noneMatch(lock -> lock instanceof WriteLock write && write.isCommittedDeletion())
        ? met.locks()
        : List.of();
  }

  private void asLeader(Runnable change) {
    context.post(() -> {
      if (context.term() != 0 && !store.isRetired()) {
        change.run();
        serve(List.of());
      }
    });
  }

  /** @param again whether the expiry has skipped locked keys, and will be repeated */
  private void onExpired(ExpireKeys.Expired expired, boolean again) {
    if (again && LockConflicts.isLocked(store.locks(), expired.key(), null)) {
      queue.addRefused(claims.of(expired), context.now() + REFUSED_NANOS, GRANT_NANOS);
    } else {
      queue.leave(WriteClaims.owner(expired), Kind.CLEANUP);
    }
  }

  /**
   * Returns a refusal if a transaction has reserved a key of a write outside of transactions. The
   * client then waits for the key as for a lock, so the write occupies nothing that other requests
   * need. The end of a lease does not wait.
   */
  public Optional<Refusal> checkReserved(Call call) {
    return awaited && takesPlace(call.command()) && WriteClaims.kind(call.command()) == Kind.WRITE
        ? queue.reservedKey(claims.of(call, List.of())).map(Refusal::reserved)
        : Optional.empty();
  }

  private void rejectAsFull(Call call) {
    call.fail(context.errors().busy("lock wait queue is full"));
  }

  // ------------------------------------------------------------------ requests to wait

  /** Calls back when no other transaction has a write lock in the range, or at the given time. */
  void awaitUnlocked(Call call, KeyRange range, long until, Served then) {
    await(new LockQueue.Waiter<>(
        range,
        LockQueue.NO_TRANSACTION,
        /* writes= */ false,
        0,
        /* wantsPriority= */ false,
        until,
        new Parked(call, then)));
  }

  private void await(LockQueue.Waiter<Parked> waiter) {
    if (queue.add(waiter)) {
      serve(List.of(waiter.range().start()));
    } else {
      rejectAsFull(waiter.what().call());
    }
  }

  /** Handles a request to wait for a lock or to give up a turn. The response may be sent later. */
  public void handle(Call call) {
    LockWaitRequest request = call.request().message().getLockWait();
    KeyRange range = Wire.range(request.getRange());
    TxnId self = request.getTxnId().isEmpty()
        ? LockQueue.NO_TRANSACTION
        : TxnMessages.id(request.getTxnId());
    long until = context.now() + Math.min(request.getPatienceMs(), MAX_TIMEOUT_MILLIS) * 1_000_000L;
    LockWaitRequest.Reservation reservation = request.getReservation();
    if (!reservation.getPreviousTxnId().isEmpty()) {
      queue.transfer(TxnMessages.id(reservation.getPreviousTxnId()), self);
    }
    if (request.getOver()) {
      if (request.hasReservation()) {
        queue.leave(self, Kind.RESERVATION);
      } else {
        queue.locked(range, self);
      }
      serve(List.of());
      respond(call, /* free= */ true, List::of);
    } else if (request.hasReservation()) {
      long ttl = Math.min(reservation.getTtlMs(), Protocol.MAX_RESERVATION_MILLIS);
      claim(call, claimOf(reservation, self), until, ttl * 1_000_000L);
    } else if (request.getSince() > 0) {
      claim(
          call,
          request.getWrites() && request.getShares()
              ? Claim.ofSharedLock(self, request.getSince(), range)
              : Claim.ofLock(self, request.getSince(), range, request.getWrites()),
          until,
          GRANT_NANOS);
    } else {
      Served then = free -> respond(call, free, () -> locksIn(range, self));
      await(new LockQueue.Waiter<>(
          range,
          self,
          request.getWrites(),
          0,
          /* wantsPriority= */ false,
          until,
          new Parked(call, then)));
    }
  }

  private static Claim claimOf(LockWaitRequest.Reservation reservation, TxnId self) {
    List<KeyRange> all = reservation.getRangesList().stream().map(Wire::range).toList();
    List<KeyRange> written = reservation.hasWritten()
        ? reservation.getWritten().getRangesList().stream()
            .map(Wire::range)
            .filter(RangeSet.of(all)::covers)
            .toList()
        : all;
    long since = Math.max(reservation.getSince(), Claim.MET_RESERVATION + 1);
    return new Claim(Kind.RESERVATION, self, since, all, written);
  }

  private void claim(Call call, Claim claim, long until, long grantNanos) {
    Served then = free ->
        respond(call, free, () -> claim.blockingLocks(store.locks(), LockConflicts.MAX_NAMED));
    if (queue.add(
        claim,
        new LockQueue.Times(until, until + GRANT_NANOS, grantNanos),
        new Parked(call, then))) {
      serve(List.of());
    } else {
      rejectAsFull(call);
    }
  }

  private List<Lock> locksIn(KeyRange range, TxnId self) {
    List<Lock> locks = new ArrayList<>(store.locks().writes(range, LockConflicts.MAX_NAMED));
    locks.addAll(store.locks().reads(range));
    locks.removeIf(lock -> lock.txn().equals(self));
    return locks;
  }

  private void respond(Call call, boolean free, Supplier<List<Lock>> blocking) {
    LockWaitResponse.Builder response = LockWaitResponse.newBuilder().setFree(free);
    if (!free) {
      blocking.get().stream()
          .limit(LockConflicts.MAX_NAMED)
          .forEach(lock ->
              response.addLocks(TxnMessages.lock(lock).setAgeMs(ages.applyAsLong(lock.txn()))));
    }
    if (context.ownsKeys(call)) {
      call.respond(Response.newBuilder().setLockWait(response));
    } else {
      call.fail(context.errors().epochMismatch());
    }
  }

  // ------------------------------------------------------------------ steps of transactions

  /** Returns whether the lock yields, and a writer waits for it. */
  boolean mustYield(Lock lock) {
    return lock instanceof ReadLock
        && lock.lockHolder().yielding()
        && !queue.isGranted(lock.range(), lock.txn(), /* writes= */ false)
        && queue.hasWriter(lock.range(), lock.txn());
  }

  /** Returns a refusal if a lock of the prewrite would overtake another request. */
  public Optional<Refusal> check(LockHolder holder, ReadWriteSet what) {
    Optional<Refusal> inRange = inReadRange(holder.txn(), what);
    if (!awaited || inRange.isPresent()) {
      return inRange;
    }
    return what.reads().stream()
        .filter(range -> mustYield(new ReadLock(range, holder)))
        .findFirst()
        .map(range -> refuse(holder.txn(), range))
        .or(() -> checkQueue(holder.txn(), what, /* atOnce= */ false))
        .map(refusal -> refusal.equals(Refusal.LEASE_NOT_FOUND)
            ? refusal
            : lockedByOlder(holder, what).orElse(refusal));
  }

  /**
   * The refusal for a turn names one key, and that for locks names all. Its coordinator also gives
   * way if one of them is older.
   */
  private Optional<Refusal> lockedByOlder(LockHolder holder, ReadWriteSet what) {
    List<KeyRange> written =
        what.writes().stream().map(ReadWriteSet.Write::keys).toList();
    List<Lock> met = new Claim(Kind.LOCK, holder.txn(), holder.start(), what.reads(), written)
        .blockingLocks(store.locks(), LockConflicts.MAX_NAMED);
    return met.stream().anyMatch(lock -> lock.lockHolder().start() < holder.start())
        ? Optional.of(Refusal.locked(met))
        : Optional.empty();
  }

  /**
   * Returns a refusal if another transaction has reserved a key, and ends the turns of this one.
   * Like a plain write it ignores the other turns, or the queue of a hot key would never end.
   */
  public Optional<Refusal> check(LastAgentCommit last) {
    TxnId txn = last.commit().txn();
    Optional<Refusal> inRange = inReadRange(txn, last.commit().what());
    if (!awaited || inRange.isPresent()) {
      return inRange;
    }
    List<KeyRange> keys = last.routes().stream().map(KeyRange::single).toList();
    leaveWhenQueued(txn, keys);
    return keys.stream()
        .filter(key -> queue.isReserved(key, txn))
        .findFirst()
        .map(key -> refuse(txn, key));
  }

  /**
   * Returns a refusal if the transaction would overtake another request.
   *
   * @param atOnce whether it commits without locks. Then it cannot delay those who only wait, and
   *     it gives up its turns at these keys
   */
  public Optional<Refusal> check(TxnId txn, ReadWriteSet what, boolean atOnce) {
    Optional<Refusal> inRange = inReadRange(txn, what);
    return !awaited || inRange.isPresent() ? inRange : checkQueue(txn, what, atOnce);
  }

  /**
   * Returns a refusal that names a written key, if another transaction has a read lock on a range
   * around it. A refusal that names the lock would not make released clients queue for the key.
   */
  private Optional<Refusal> inReadRange(TxnId txn, ReadWriteSet what) {
    if (store.locks().isEmpty()) {
      return Optional.empty();
    }
    for (ReadWriteSet.Write write : what.writes()) {
      for (ReadLock lock : store.locks().reads(write.keys())) {
        if (!lock.range().isSingle() && !lock.txn().equals(txn)) {
          return Optional.of(Refusal.behindOlderWaiter(write.key()));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Refusal> checkQueue(TxnId txn, ReadWriteSet what, boolean atOnce) {
    List<KeyRange> keys = new ArrayList<>(what.reads());
    for (ReadWriteSet.Write write : what.writes()) {
      keys.add(write.keys());
      if (atOnce
          ? queue.isTaken(write.key(), txn, /* writes= */ true)
          : queue.overtakes(write, txn) && isNew(txn, write.keys())) {
        return Optional.of(refuse(txn, write.keys()));
      }
      if (!atOnce && isRevoked(write.intent()) && isNew(txn, write.keys())) {
        return Optional.of(Refusal.LEASE_NOT_FOUND);
      }
    }
    if (atOnce) {
      leaveWhenQueued(txn, keys);
      return Optional.empty();
    }
    return what.reads().stream()
        .filter(range -> queue.overtakes(range, txn, /* writes= */ false) && isNew(txn, range))
        .findFirst()
        .map(range -> refuse(txn, range));
  }

  /** Returns whether the transaction has no lock in the range. A prewrite may be a repetition. */
  private boolean isNew(TxnId txn, KeyRange range) {
    return store.locks().locksOf(txn, range).isEmpty();
  }

  /** Returns whether a revocation waits for the grant under which the write puts its key. */
  private boolean isRevoked(WriteLock.Intent write) {
    Registration known = hasRefused && !write.delete() && write.lease() != 0
        ? store.leases().registration(write.lease())
        : null;
    return known != null
        && queue.hasPlace(
            WriteClaims.revocation(write.lease(), known.grantRevision()), Kind.CLEANUP);
  }

  /** Ends the reservation too, since the request that comes first may wait for it. */
  private Refusal refuse(TxnId txn, KeyRange range) {
    queue.leave(txn, Kind.RESERVATION);
    context.post(() -> serve(List.of()));
    return Refusal.behindOlderWaiter(range.start());
  }

  /** The task runs after the write has entered the region's write queue. */
  private void leaveWhenQueued(TxnId txn, List<KeyRange> keys) {
    if (queue.hasPlace(txn, Kind.LOCK) || queue.hasPlace(txn, Kind.SHARED_LOCK)) {
      asLeader(() -> keys.forEach(range -> queue.locked(range, txn)));
    }
  }
}
