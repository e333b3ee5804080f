package io.quorate.region.serve.txn;

import io.quorate.admission.BackgroundBudget.Work;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.Response;
import io.quorate.region.command.Command;
import io.quorate.region.command.LeaseCommand;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.command.txn.DeleteLockedKeys;
import io.quorate.region.command.txn.LastAgentCommit;
import io.quorate.region.command.txn.OnePhaseCommit;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.command.txn.ResolveLocks;
import io.quorate.region.serve.call.BackgroundSlots;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.InternalCommands;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.call.WriteQueue;
import io.quorate.region.storage.DeletionCost;
import io.quorate.region.transaction.LockTable;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.WriteLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the tombstones of committed range deletions: in short turns of the background budget, and
 * at once for a key that a write needs, or while the region is watched. Runs on the region's
 * mailbox.
 */
/*
 * Tombstones are numbered in key order. So a step in the middle of a lock needs the number of live keys before it. The leader counts
 * them on a reader thread, at the revision before the deletion. No step and no later write changes that number.
 */
public final class DeletionSteps {
  private static final int SHORT_STEP_KEYS = 64;
  private static final int STEP_KEYS = 1024;
  private static final int WATCHED_STEP_KEYS = 4096;

  /** Each step in the middle adds a lock. Beyond this number, writes wait for the deletion. */
  private static final int MAX_LOCKS = 256;

  private static final int MAX_WAITING = 4096;

  /** Counts the live keys of a range at a revision. */
  public interface Counter {
    /** Passes the response to a range request to {@code then}, on any thread. */
    void count(KeyRange range, long revision, Consumer<Response> then);
  }

  /** A write that waits for the tombstones of its keys. */
  private record Waiting(Call call, List<Bytes> keys, Runnable then) {}

  private final RegionContext context;
  private final WriteQueue writes;
  private final InternalCommands commands;
  private final BackgroundSlots slots;
  private final Counter counter;
  private final LongPredicate chargeSpace;
  private final BooleanSupplier watched;

  /** Not empty exactly while a step for the first write is in progress. */
  private List<Waiting> waiting = new ArrayList<>(0);

  /**
   * @param chargeSpace charges the disk space of a step, if it is free
   * @param watched returns whether the region has watchers, whose events wait for the deletion
   */
  public DeletionSteps(
      RegionContext context,
      WriteQueue writes,
      InternalCommands commands,
      BackgroundSlots slots,
      Counter counter,
      LongPredicate chargeSpace,
      BooleanSupplier watched) {
    this.watched = watched;
    this.chargeSpace = chargeSpace;
    this.context = context;
    this.writes = writes;
    this.commands = commands;
    this.slots = slots;
    this.counter = counter;
  }

  private LockTable locks() {
    return context.store().locks();
  }

  /** Queues an admitted call. If it commits a range lock, it becomes one step of the deletion. */
  public void resolve(Call call, ResolveLocks command) {
    Optional<DeleteLockedKeys> step = nextStep(command, STEP_KEYS);
    if (step.isEmpty()) {
      writes.add(call);
    } else if (committedLock(step.get().from()) == null) {
      // Reads wait until the first step has marked the lock as committed.
      submit(call, command, stepKeys(), () -> {});
    } else if (watched.getAsBoolean()) {
      continueIfSpace(call, command, () -> {});
    } else {
      slots.run(Work.DELETION, done -> continueIfSpace(call, command, done));
    }
  }

  private int stepKeys() {
    if (watched.getAsBoolean()) {
      return WATCHED_STEP_KEYS;
    }
    return slots.isContended() ? SHORT_STEP_KEYS : STEP_KEYS;
  }

  /** Without disk space the range stays deleted under its lock, and the sender repeats the step. */
  private void continueIfSpace(Call call, ResolveLocks command, Runnable done) {
    for (int keys : List.of(stepKeys(), SHORT_STEP_KEYS)) {
      if (chargeSpace.test((long) keys * DeletionCost.MAX_KEY_BYTES)) {
        submit(call, command, keys, done);
        return;
      }
    }
    done.run();
    call.fail(context.errors().busy("recent deletions take the free disk space"));
  }

  private void submit(Call call, ResolveLocks command, int keys, Runnable done) {
    Optional<DeleteLockedKeys> step = nextStep(command, keys);
    writes.add(call.as(step.isPresent() ? step.get() : command, response -> done.run()));
  }

  private Optional<DeleteLockedKeys> nextStep(ResolveLocks command, int keys) {
    if (!locks().hasRangeLocks() || command.resolutions().size() != 1) {
      return Optional.empty();
    }
    ResolveLocks.Resolution decision = command.resolutions().get(0);
    if (decision.fate() != ResolveLocks.Fate.COMMITTED) {
      return Optional.empty();
    }

    return decision.ranges().stream()
        .flatMap(range -> locks().writesOf(decision.txn(), range).stream())
        .filter(
            lock -> lock.isRange() && !lock.isPrimary() && decision.revision() >= lock.minCommit())
        .findFirst()
        .map(lock -> new DeleteLockedKeys(
            lock.txn(),
            lock.isCommittedDeletion() ? lock.minCommit() : decision.revision(),
            lock.key(),
            lock.intent().sub(),
            keys));
  }

  /**
   * Delays a write until those of its single keys that are in a deleted range have their
   * tombstones.
   *
   * @param then continues the write. After a failure its keys may still be locked
   * @return false if the write need not or cannot wait
   */
  public boolean delay(Call call, Runnable then) {
    if (!locks().hasRangeLocks() || context.term() == 0 || waiting.size() >= MAX_WAITING) {
      return false;
    }
    Waiting write = new Waiting(call, singleKeys(call), then);
    if (deletedKey(write).isEmpty()) {
      return false;
    }
    waiting.add(write);
    if (waiting.size() == 1) {
      advance(/* failed= */ false);
    }
    return true;
  }

  private static List<Bytes> singleKeys(Call call) {
    Command command = call.command();
    if (command instanceof Prewrite prewrite) {
      return singleKeys(prewrite.what());
    }
    if (command instanceof OnePhaseCommit commit) {
      return singleKeys(commit.what());
    }
    return (command instanceof TransactionCommand && !(command instanceof LastAgentCommit))
            || command instanceof LeaseCommand
        ? List.of()
        : call.footprint().keys();
  }

  private static List<Bytes> singleKeys(ReadWriteSet what) {
    return Stream.concat(
            what.writes().stream().map(ReadWriteSet.Write::keys), what.reads().stream())
        .filter(KeyRange::isSingle)
        .map(KeyRange::start)
        .toList();
  }

  private @Nullable WriteLock committedLock(Bytes key) {
    WriteLock lock = locks().write(key);
    return lock != null && lock.isCommittedDeletion() ? lock : null;
  }

  /** A key under the lock of a committed deletion. */
  private record DeletedKey(Bytes key, WriteLock lock) {}

  private Optional<DeletedKey> deletedKey(Waiting write) {
    for (Bytes key : write.keys()) {
      WriteLock lock = committedLock(key);
      if (lock != null) {
        return Optional.of(new DeletedKey(key, lock));
      }
    }
    return Optional.empty();
  }

  /** Continues the writes that need no further step, and starts the step of the first other one. */
  private void advance(boolean failed) {
    List<Waiting> before = waiting;
    List<Waiting> ready = new ArrayList<>();
    waiting = new ArrayList<>(0);
    DeletedKey first = null;
    for (Waiting write : before) {
      Optional<DeletedKey> key =
          failed || write.call().isPast(context.now()) ? Optional.empty() : deletedKey(write);
      if (key.isEmpty() || (first == null && isFragmented(key.get().lock()))) {
        ready.add(write);
      } else {
        waiting.add(write);
        first = first == null ? key.get() : first;
      }
    }
    if (first != null) {
      countAndDelete(first);
    }
    ready.forEach(write -> write.then().run());
  }

  private boolean isFragmented(WriteLock lock) {
    return locks().writesOf(lock.txn(), KeyRange.ALL).size() >= MAX_LOCKS;
  }

  private void countAndDelete(DeletedKey at) {
    WriteLock lock = at.lock();
    if (lock.key().equals(at.key())) {
      delete(at, 0);
      return;
    }
    counter.count(
        new KeyRange(lock.key(), at.key()),
        lock.minCommit() - 1,
        response -> context.post(() -> {
          if (response.hasRange()) {
            delete(at, Math.toIntExact(response.getRange().getCount()));
          } else {
            advance(/* failed= */ true);
          }
        }));
  }

  private void delete(DeletedKey at, int keysBefore) {
    WriteLock lock = at.lock();
    commands.submit(
        new DeleteLockedKeys(
            lock.txn(),
            lock.minCommit(),
            at.key(),
            lock.intent().sub() + keysBefore,
            SHORT_STEP_KEYS),
        response -> advance(!response.hasResolveLocks()));
  }
}
