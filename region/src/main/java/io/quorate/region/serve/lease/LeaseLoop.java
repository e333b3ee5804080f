package io.quorate.region.serve.lease;

import io.quorate.admission.BackgroundBudget;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionError;
import io.quorate.proto.Response;
import io.quorate.region.command.Command;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Result;
import io.quorate.region.command.lease.LeaseOwnerCommand;
import io.quorate.region.lease.KeyRanges;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.serve.call.BackgroundSlots;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.InternalCommands;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.lease.LeaseTimesMessage.Remaining;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.wire.LeaseMessages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Manages the leases that a region owns while this replica is the leader. Tracks their deadlines,
 * and proposes the revocation of expired leases. Runs on the region's mailbox, except for methods
 * marked as thread-safe.
 */
public final class LeaseLoop {
  /** Maximum number of leases that one tick revokes. */
  private static final int MAX_PER_STEP = 256;

  /** The same for one turn, while clients are active. */
  private static final int MAX_PER_SLOT = 16;

  private final RegionContext context;
  private final RegionStore store;
  private final SharedLeaseContext shared;
  private final InternalCommands commands;
  private final BackgroundSlots slots;
  private final LeaseQueries queries;

  /** Whether a backlog of expired leases waits for a turn, or has one. */
  private boolean awaitingSlot;
  /** Null unless this replica is the leader. */
  private @Nullable LeaseExpiryTracker tracker;
  /** Leases that are being revoked. Thread-safe. */
  private final Map<Long, LeaseRecord> revoking = new ConcurrentSkipListMap<>();
  /** Revocations that receive their response when the keys of the lease are deleted. */
  private final Map<Long, List<Call>> revokers = new HashMap<>();

  private volatile boolean waits;
  private volatile long nextAt;
  private volatile int count;

  public LeaseLoop(
      RegionContext context,
      SharedLeaseContext shared,
      InternalCommands commands,
      BackgroundSlots slots) {
    this.slots = slots;
    this.context = context;
    this.store = context.store();
    this.shared = shared;
    this.commands = commands;
    this.queries = new LeaseQueries(context, shared, commands, this::settle);
  }

  /** Returns the leases whose keys are being deleted. Thread-safe. */
  public List<LeaseRecord> revoking() {
    return List.copyOf(revoking.values());
  }

  /**
   * Returns the number of leases that the region owns; 0 unless this replica is the leader.
   * Thread-safe.
   */
  public int count() {
    return count;
  }

  /** Returns the ids of these leases. Thread-safe; never completes if the replica has stopped. */
  public CompletableFuture<long[]> ids() {
    CompletableFuture<long[]> ids = new CompletableFuture<>();
    context.post(() -> ids.complete(tracker == null ? new long[0] : tracker.ids()));
    return ids;
  }

  /**
   * Called when this replica becomes the leader. The time of every lease starts again, from its
   * checkpoint or with the full TTL.
   */
  public void onLeading() {
    tracker = new LeaseExpiryTracker(shared.config(), context.now());
    revoking.clear();
    onRangeChanged();
  }

  /**
   * Called when the leader's key range has changed. Drops the leases that another region owns now,
   * and adds new ones.
   */
  public void onRangeChanged() {
    LeaseExpiryTracker current = tracker;
    if (current == null) {
      return;
    }
    KeyRange range = context.descriptor().range();
    current.retain(range);
    revoking.keySet().removeIf(id -> !LeaseRecord.isOwnedBy(range, id));
    revokers.entrySet().removeIf(entry -> {
      boolean moved = !LeaseRecord.isOwnedBy(range, entry.getKey());
      if (moved) {
        entry.getValue().forEach(call -> call.fail(continues()));
      }
      return moved;
    });
    for (LeaseRecord lease : store.leaseRecords().owned(range, Integer.MAX_VALUE)) {
      current.inherit(lease, context.now());
      recordState(lease);
    }
    settle();
  }

  public void onLeadershipLost() {
    tracker = null;
    revoking.clear();
    revokers.values().forEach(calls -> calls.forEach(call -> call.fail(continues())));
    revokers.clear();
    settle();
  }

  List<Remaining> remainingTimes() {
    LeaseExpiryTracker current = tracker;
    if (current == null) {
      return List.of();
    }
    shared.lastOutage().ifPresent(current::onOutage);
    return current.remainingTimes(context.now());
  }

  boolean owns(long id) {
    return tracker != null && tracker.lease(id) != null;
  }

  void shorten(List<Remaining> times) {
    LeaseExpiryTracker current = tracker;
    if (current != null) {
      times.forEach(time -> current.shorten(time, context.now()));
      settle();
    }
  }

  private static RegionError continues() {
    return new RegionError.Indeterminate(
        "the lease was revoked, but its keys are still being deleted");
  }

  /** Called after the log has changed leases, in log order. */
  public void onChanged(List<LeaseChange.Owned> changes) {
    LeaseExpiryTracker current = tracker;
    if (current == null) {
      return;
    }
    for (LeaseChange.Owned change : changes) {
      // The ranges stay on disk, so that every lease takes the same memory.
      LeaseRecord now = change.now() == null ? null : change.now().withRanges(KeyRanges.NONE);
      if (now == null) {
        shared.count(SharedLeaseContext.Count.ENDED, 1);
        current.forget(change.lease());
        revoking.remove(change.lease());
        List<Call> waiters = revokers.remove(change.lease());
        if (waiters != null) {
          waiters.forEach(
              call -> call.respond(LeaseMessages.gone(change.lease(), store.lastRevision())));
        }
      } else {
        current.learn(now, context.now());
        recordState(now);
      }
    }
    settle();
  }

  private void recordState(LeaseRecord lease) {
    if (lease.revoking()) {
      revoking.put(lease.id(), lease);
      shared.wakeReaper();
    }
  }

  /** Updates when the next tick is due. Must be called after every change of the tracker. */
  private void settle() {
    LeaseExpiryTracker current = tracker;
    OptionalLong next = current == null ? OptionalLong.empty() : current.nextAt();
    nextAt = next.orElse(0);
    count = current == null ? 0 : current.size();
    waits = next.isPresent() || !revokers.isEmpty();
  }

  /** Returns whether {@link #tick} has work. Thread-safe. */
  public boolean isDue(long now) {
    return waits && (nextAt == 0 || now - nextAt >= 0);
  }

  /**
   * Proposes revocations and checkpoints that are due, and fails revocations whose deadline has
   * passed.
   */
  public void tick(long now) {
    expireRevokers(now);
    if (!awaitingSlot) {
      step(now, () -> {});
    }
    settle();
  }

  /**
   * Returns the time since the earliest revocation or checkpoint became due; negative if none is
   * due.
   */
  private long lateness(long now) {
    OptionalLong next = tracker == null ? OptionalLong.empty() : tracker.nextAt();
    return next.isPresent() ? shared.readUpTo(now) - next.getAsLong() : -1;
  }

  /**
   * Proposes what is due. While clients are active, it revokes only a few leases, and the others
   * follow in turns. So a single lease never waits for other background work.
   *
   * @param done called when the revocations have ended
   */
  private void step(long now, Runnable done) {
    LeaseExpiryTracker current = tracker;
    long late = lateness(now);
    awaitingSlot = false;
    if (current == null || late < 0) {
      return;
    }
    boolean yields = slots.isContended()
        && late < TimeUnit.MILLISECONDS.toNanos(BackgroundSlots.MAX_YIELD_MILLIS);
    int allowed = shared.quota().take(now, yields ? MAX_PER_SLOT : MAX_PER_STEP);
    shared.lastOutage().ifPresent(current::onOutage);
    LeaseExpiryTracker.Step step = current.step(shared.readUpTo(now), allowed);
    shared.quota().giveBack(allowed - step.expired().size());
    shared.count(SharedLeaseContext.Count.EXPIRED, step.expired().size());
    long term = context.term();
    awaitingSlot = yields && step.expired().size() == MAX_PER_SLOT;
    Runnable next = awaitingSlot ? this::awaitSlot : () -> {};
    AtomicInteger left = new AtomicInteger(step.expired().size());
    for (LeaseRecord lease : step.expired()) {
      commands.submit(
          new LeaseOwnerCommand.Revoke(lease.id(), lease.grantRevision(), term), response -> {
            onEnded(current, lease, response);
            if (left.decrementAndGet() == 0) {
              done.run();
              next.run();
            }
          });
    }
    if (!step.entries().isEmpty()) {
      commands.submit(new LeaseOwnerCommand.Checkpoint(term, step.entries()), response -> {
        boolean mayExist = !LeaseMessages.isRefused(response);
        step.entries()
            .forEach(checkpoint ->
                current.onCheckpointEnded(checkpoint.id(), checkpoint.grantRevision(), mayExist));
      });
    }
    settle();
  }

  private void awaitSlot() {
    slots.run(BackgroundBudget.Work.LEASE_EXPIRY, done -> step(context.now(), done));
  }

  private void onEnded(LeaseExpiryTracker current, LeaseRecord lease, Response response) {
    if (!response.hasLease()) {
      // Whatever the outcome is, the lease stays expired and its revocation is proposed again.
      current.notEnded(lease.id(), lease.grantRevision(), context.now());
      settle();
    }
  }

  private void expireRevokers(long now) {
    Iterator<List<Call>> each = revokers.values().iterator();
    while (each.hasNext()) {
      List<Call> calls = each.next();
      calls.removeIf(call -> {
        if (call.isPast(now)) {
          call.fail(continues());
        }
        return call.hasResponded();
      });
      if (calls.isEmpty()) {
        each.remove();
      }
    }
  }

  /** Raises the TTL of a grant to the store's minimum. Returns all other commands unchanged. */
  public Command withinBounds(Command command) {
    return command instanceof LeaseOwnerCommand.Grant grant
        ? new LeaseOwnerCommand.Grant(
            grant.id(), Math.max(grant.ttl(), shared.config().minTtlSeconds()))
        : command;
  }

  /** Proposes the removal of a revoked lease whose keys are all deleted. */
  public void finish(long id, long grantRevision) {
    if (tracker != null) {
      commands.submit(new LeaseOwnerCommand.Finish(id, grantRevision), response -> {});
    }
  }

  /** Delays the response to a client's revocation until the keys of the lease are deleted. */
  public void followRevocation(Call call) {
    if (call.command() instanceof LeaseOwnerCommand.Revoke revoke && revoke.term() == 0) {
      call.onOutcome(this::waitsForKeys);
    }
  }

  private boolean waitsForKeys(Call call, Outcome outcome) {
    LeaseExpiryTracker current = tracker;
    if (!(call.command() instanceof LeaseOwnerCommand.Revoke revoke)
        || !(outcome instanceof Outcome.Done done)
        || !(done.result() instanceof Result.Leased leased)
        || leased.ranges().isEmpty()
        || call.hasResponded()) {
      return false;
    }
    // After a split another region may own the lease. This one does not learn then when the keys
    // are deleted.
    if (current == null || !LeaseRecord.isOwnedBy(context.descriptor().range(), revoke.id())) {
      call.fail(continues());
      return true;
    }
    LeaseRecord lease = current.lease(revoke.id());
    if (lease == null || lease.grantRevision() > leased.grantRevision()) {
      return false;
    }
    shared.count(SharedLeaseContext.Count.REVOKED, 1);
    revokers.computeIfAbsent(revoke.id(), id -> new ArrayList<>()).add(call);
    settle();
    return true;
  }

  /**
   * Answers a query about leases. The leadership must have been confirmed after the query arrived.
   */
  public void handle(Call call) {
    if (tracker == null) {
      call.fail(context.errors().notLeader());
    } else {
      queries.respond(tracker, call);
    }
  }
}
