package io.quorate.region.serve.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.LockWaitRequest;
import io.quorate.proto.LockWaitResponse;
import io.quorate.proto.Response;
import io.quorate.region.command.LockConflicts;
import io.quorate.region.command.Refusal;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.transaction.Lock;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.LockQueue;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.wire.TxnMessages;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Queues requests that wait for locks at a region's leader. Rejects prewrites of keys that another transaction has its
 * turn to lock. Runs on the region's mailbox, except for methods marked otherwise.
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
   * How long a transaction may keep its turn at a key. Long enough to wait for its turn at other keys in the meantime.
   * A client that dies during its turn delays the others by this time.
   */
  private static final long RESERVATION_NANOS = 400_000_000;

  private static final int MAX_TIMEOUT_MILLIS = 1000;
  private static final TxnId NO_TRANSACTION = new TxnId(0, 0);

  private final RegionContext context;
  private final RegionStore store;
  private final ToLongFunction<TxnId> ages;
  private final LockQueue<Parked> queue = new LockQueue<>(RESERVATION_NANOS);
  private volatile boolean awaited;

  /**
   * @param ages returns the age of a transaction's locks in milliseconds
   */
  LockWaitLoop(RegionContext context, ToLongFunction<TxnId> ages) {
    this.context = context;
    this.store = context.store();
    this.ages = ages;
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
          queue.locked(write.key(), write.now().txn());
        }
      } else if (change instanceof LockChange.Read read) {
        KeyRange range = read.lock().range();
        keys.add(range.start());
        wide |= !range.isSingle();
        if (read.held()) {
          queue.locked(range.start(), read.lock().txn());
        }
      }
    }
    if (wide) {
      serve(context.now());
    } else {
      serve(queue.due(keys, store.locks(), context.now()));
    }
  }

  /** Continues the requests whose turn has come or whose waiting time has ended. */
  void serve(long now) {
    if (awaited) {
      serve(queue.due(store.locks(), now));
    }
  }

  private void serve(List<LockQueue.Served<Parked>> due) {
    awaited = !queue.isIdle();
    due.forEach(served -> served.what().then().send(served.free()));
  }

  void onLeadershipLost() {
    awaited = false;
    queue.takeAll().forEach(parked -> parked.call().fail(context.errors().notLeader()));
  }

  /** Calls back when no other transaction has a write lock in the range, or at the given time. */
  void awaitUnlocked(Call call, KeyRange range, long until, Served then) {
    await(new LockQueue.Waiter<>(
        range,
        NO_TRANSACTION,
        /* writes= */ false,
        0,
        /* turn= */ false,
        until,
        new Parked(call, then)));
  }

  private void await(LockQueue.Waiter<Parked> waiter) {
    if (!queue.add(waiter)) {
      waiter.what().call().fail(context.errors().busy("lock wait queue is full"));
      return;
    }
    // Set the flag before the locks are checked, so that every later change of the locks serves the
    // queue.
    awaited = true;
    serve(queue.due(List.of(waiter.range().start()), store.locks(), context.now()));
  }

  /** Handles a request to wait for a lock or to give up a turn. The response may be sent later. */
  public void answer(Call call) {
    LockWaitRequest request = call.request().message().getLockWait();
    KeyRange range = Wire.range(request.getRange());
    TxnId self = request.getTxnId().isEmpty() ? NO_TRANSACTION : TxnMessages.id(request.getTxnId());
    if (request.getOver()) {
      leave(List.of(range.start()), self);
      send(call, range, self, /* free= */ true);
      return;
    }
    long timeout = Math.min(request.getPatienceMs(), MAX_TIMEOUT_MILLIS);
    await(new LockQueue.Waiter<>(
        range,
        self,
        request.getWrites(),
        request.getSince(),
        /* turn= */ request.getSince() > 0,
        context.now() + timeout * 1_000_000L,
        new Parked(call, free -> send(call, range, self, free))));
  }

  private void leave(List<Bytes> keys, TxnId self) {
    for (Bytes key : keys) {
      queue.leave(key, self).forEach(parked -> parked.then().send(/* free= */ false));
    }
    serve(queue.due(keys, store.locks(), context.now()));
  }

  private void send(Call call, KeyRange range, TxnId self, boolean free) {
    LockWaitResponse.Builder response = LockWaitResponse.newBuilder().setFree(free);
    if (!free) {
      List<Lock> locks = new ArrayList<>(store.locks().writes(range, LockConflicts.MAX_NAMED));
      locks.addAll(store.locks().reads(range));
      locks.stream()
          .filter(lock -> !lock.txn().equals(self))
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

  /**
   * Returns a refusal if another transaction has its turn at one of the keys.
   *
   * @param atOnce whether the write commits immediately without locks; it then gives up its turns at these keys
   */
  public Optional<Refusal> check(TxnId txn, ReadWriteSet what, boolean atOnce) {
    if (!awaited) {
      return Optional.empty();
    }
    for (ReadWriteSet.Write write : what.writes()) {
      if (queue.isTaken(write.key(), txn, /* writes= */ true)) {
        return Optional.of(Refusal.turn(write.key()));
      }
    }
    for (KeyRange read : what.reads()) {
      if (read.isSingle() && queue.isTaken(read.start(), txn, /* writes= */ false)) {
        return Optional.of(Refusal.turn(read.start()));
      }
    }
    if (atOnce) {
      List<Bytes> keys = new ArrayList<>();
      what.writes().forEach(write -> keys.add(write.key()));
      what.reads().forEach(read -> keys.add(read.start()));
      // Runs after the write has entered the region's write queue.
      context.post(() -> leave(keys, txn));
    }
    return Optional.empty();
  }
}
