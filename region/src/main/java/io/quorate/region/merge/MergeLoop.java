package io.quorate.region.merge;

import io.quorate.failure.CorruptDataException;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the merges of one store's regions. The leader of the left region requests the freeze of the right one, then
 * commits or aborts. The leader of the right region freezes it, and thaws it after an abort. Every store reports what
 * its replicas have on disk. All state in memory may be lost at any time. Thread-safe. Works on the executor, one task
 * at a time.
 */
public final class MergeLoop {
  private static final Logger log = LoggerFactory.getLogger(MergeLoop.class);

  /** Maximum number of queued messages. Further ones are dropped, since they are sent again. */
  private static final int MAX_WAITING = 1024;

  /** Access to the regions of this store and to other stores. */
  public interface StoreContext {
    StoreId self();

    Collection<? extends MergingRegion> regions();

    Optional<? extends MergingRegion> region(RegionId id);

    /** Sends a message to another store. It may be lost. */
    void say(StoreId store, byte[] word);

    /** Makes everything written so far durable. Blocks on disk I/O. */
    void sync();
  }

  private final StoreContext storeContext;
  private final MergeLimits limits;
  private final Executor executor;
  private final LongSupplier clock;
  private final AtomicInteger waiting = new AtomicInteger();

  // Used only on the executor.
  private final Map<RegionId, MergeProgress> courses = new HashMap<>();
  private final Map<RegionId, Long> askedAt = new HashMap<>();
  /** Regions with a pending proposal of this loop. */
  private final Set<RegionId> proposing = new HashSet<>();

  /**
   * @param executor runs one task at a time; rejects tasks when the store is stopping
   * @param clock monotonic time in nanoseconds
   */
  public MergeLoop(
      StoreContext storeContext, MergeLimits limits, Executor executor, LongSupplier clock) {
    this.storeContext = storeContext;
    this.limits = limits;
    this.executor = executor;
    this.clock = clock;
  }

  /**
   * Starts a merge if this store leads the left region. After its first log entry the merge continues by itself.
   * Thread-safe.
   */
  public CompletableFuture<MergeState> begin(
      RegionId left, RegionEpoch expected, RegionDescriptor right) {
    return storeContext
        .region(left)
        .map(host -> host.merge(new MergeStep.Prepare(expected, right))
            .whenComplete((done, failure) -> wake())
            .thenApply(done -> done.state()))
        .orElseGet(() -> CompletableFuture.failedFuture(
            new IllegalArgumentException("region " + left + " is not on this store")));
  }

  /** Receives a message from another store. Thread-safe. */
  public void heard(long from, byte[] word) {
    later(() -> {
      try {
        heard(new StoreId(from), MergeMessage.decode(word));
      } catch (CorruptDataException e) {
        log.warn("merge message cannot be decoded: from_store={} cause={}", from, e.getMessage());
      }
    });
  }

  /**
   * Called when a region was frozen on this store. Reports it to the other stores, so that they need not request it.
   * Thread-safe.
   */
  public void frozen(RegionId right, MergeState.Frozen by) {
    later(() -> storeContext.region(right).ifPresent(host -> {
      MergeMessage word = word(MergeMessage.Kind.FROZEN, host, by);
      if (isFrozen(word)) {
        toAll(host.descriptor(), word);
      }
    }));
  }

  /** Continues pending merges. Called periodically. Thread-safe. */
  public void wake() {
    if (storeContext.regions().stream().anyMatch(MergeLoop::isUnderWay)) {
      later(this::look);
    }
  }

  private static boolean isWell(MergingRegion host) {
    return host.failure().isEmpty();
  }

  private static boolean isUnderWay(MergingRegion host) {
    return host.mergeState().isUnderWay();
  }

  private void later(Runnable task) {
    if (waiting.incrementAndGet() > MAX_WAITING) {
      waiting.decrementAndGet();
      return;
    }
    execute(() -> {
      waiting.decrementAndGet();
      task.run();
    });
  }

  private void execute(Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException e) {
      log.debug("merge task rejected: store is stopping");
    }
  }

  // ------------------------------------------------------------------ on the executor

  private void look() {
    Set<RegionId> pending = new HashSet<>();
    for (MergingRegion host : storeContext.regions()) {
      MergeState state = host.mergeState();
      RegionId id = host.descriptor().id();
      if (host.leading() && state.pending().isPresent()) {
        pending.add(id);
        follow(host, state.pending().get());
      }
      if (host.leading() && state.frozen().isPresent() && isDue(id)) {
        MergeMessage word =
            word(MergeMessage.Kind.HOW_DID_IT_END, host, state.frozen().get());
        toAll(host.descriptor(), word);
      }
    }
    courses.keySet().retainAll(pending);
    // A proposal to a replica that no longer exists never completes.
    proposing.removeIf(id -> storeContext.region(id).isEmpty());
    askedAt
        .keySet()
        .retainAll(storeContext.regions().stream()
            .filter(MergeLoop::isUnderWay)
            .map(host -> host.descriptor().id())
            .toList());
  }

  private static MergeMessage word(
      MergeMessage.Kind kind, MergingRegion right, MergeState.Frozen by) {
    RegionDescriptor now = right.descriptor();
    return new MergeMessage(kind, by.left(), by.generation(), now.id(), now.epoch());
  }

  private void follow(MergingRegion left, MergeState.Pending merge) {
    RegionId id = left.descriptor().id();
    MergeProgress course = courses.get(id);
    if (course == null || course.merge().generation() != merge.generation()) {
      course = MergeProgress.begin(merge, clock.getAsLong());
      courses.put(id, course);
      askedAt.remove(id);
    }
    MergeProgress.Move move = course.next(clock.getAsLong(), limits.patience().toNanos());
    switch (move) {
      case GATHER, FREEZE -> {
        if (isDue(id)) {
          ask(id, course, move);
        }
      }
      case COMMIT -> propose(left, new MergeStep.Commit(merge.generation()));
      case ABORT -> propose(left, new MergeStep.Abort(merge.generation()));
    }
  }

  private boolean isDue(RegionId id) {
    Long last = askedAt.get(id);
    long now = clock.getAsLong();
    if (last != null && now - last < limits.askEvery().toNanos()) {
      return false;
    }
    askedAt.put(id, now);
    return true;
  }

  private void ask(RegionId left, MergeProgress course, MergeProgress.Move move) {
    RegionDescriptor right = course.merge().right();
    MergeMessage word = new MergeMessage(
        move == MergeProgress.Move.FREEZE
            ? MergeMessage.Kind.FREEZE
            : MergeMessage.Kind.ARE_YOU_READY,
        left,
        course.merge().generation(),
        right.id(),
        right.epoch());
    course.missing(move).forEach(store -> to(store, word));
  }

  private void propose(MergingRegion region, MergeStep step) {
    RegionId id = region.descriptor().id();
    if (proposing.add(id)) {
      // Bypass the limit, since this task must not be dropped. There is at most one per region.
      var unused = region
          .merge(step)
          .whenComplete((done, failure) -> execute(() -> {
            proposing.remove(id);
            if (failure != null) {
              log.info(
                  "merge step failed: region={} step={} cause={}", id, step, failure.getMessage());
            } else if (step instanceof MergeStep.Abort || step instanceof MergeStep.Commit) {
              decided(region, done.state());
            }
          }));
    }
  }

  /** Reports an abort to the right region's leader, so that it need not request it. */
  private void decided(MergingRegion left, MergeState state) {
    MergeProgress course = courses.remove(left.descriptor().id());
    if (course != null && isAborted(state, course.merge().generation())) {
      RegionDescriptor right = course.merge().right();
      toAll(
          right,
          new MergeMessage(
              MergeMessage.Kind.ABORTED,
              left.descriptor().id(),
              course.merge().generation(),
              right.id(),
              right.epoch()));
    }
  }

  private static boolean isAborted(MergeState state, long generation) {
    return state.decision(generation).filter(decision -> !decision.committed()).isPresent();
  }

  private void toAll(RegionDescriptor region, MergeMessage word) {
    region.peers().stream().map(Peer::store).forEach(store -> to(store, word));
  }

  private void to(StoreId store, MergeMessage word) {
    if (store.equals(storeContext.self())) {
      later(() -> heard(store, word));
    } else {
      storeContext.say(store, word.encode());
    }
  }

  private void heard(StoreId from, MergeMessage word) {
    switch (word.kind()) {
      case ARE_YOU_READY -> {
        if (isBegun(word)
            && storeContext.region(word.right()).filter(MergeLoop::isWell).isPresent()) {
          to(from, word.as(MergeMessage.Kind.READY));
        }
      }
      case READY -> note(word, course -> course.readyAt(from));
      case FREEZE -> freeze(from, word);
      case FROZEN -> note(word, course -> course.confirmedBy(from));
      case HOW_DID_IT_END -> {
        if (isAborted(word)) {
          to(from, word.as(MergeMessage.Kind.ABORTED));
        }
      }
      case ABORTED ->
        storeContext
            .region(word.right())
            .filter(MergingRegion::leading)
            .filter(right -> right.mergeState().isFrozenFor(word.left(), word.generation()))
            .ifPresent(right -> propose(right, new MergeStep.Thaw(word.left(), word.generation())));
    }
  }

  /**
   * Returns whether the left region has aborted the merge. If it was merged itself since then, its successor knows
   * this.
   */
  private boolean isAborted(MergeMessage word) {
    return storeContext
        .region(word.left())
        .map(left -> isAborted(left.mergeState(), word.generation()))
        .orElseGet(() -> storeContext.regions().stream()
            .anyMatch(heir -> heir.mergeState().hasEndedWithout(word.left(), word.right())));
  }

  private void note(MergeMessage word, UnaryOperator<MergeProgress> answer) {
    MergeProgress course = courses.get(word.left());
    if (course == null || course.merge().generation() != word.generation()) {
      return;
    }
    MergeProgress next = answer.apply(course);
    courses.put(word.left(), next);
    long now = clock.getAsLong();
    long patience = limits.patience().toNanos();
    if (next.next(now, patience) != course.next(now, patience)) {
      askedAt.remove(word.left());
    }
    storeContext
        .region(word.left())
        .filter(MergingRegion::leading)
        .ifPresent(left -> left.mergeState().pending().ifPresent(merge -> follow(left, merge)));
  }

  private boolean isBegun(MergeMessage word) {
    return storeContext
        .region(word.left())
        .filter(left -> left.mergeState().isPending(word.generation()))
        .isPresent();
  }

  private void freeze(StoreId from, MergeMessage word) {
    if (isFrozen(word)) {
      to(from, word.as(MergeMessage.Kind.FROZEN));
      return;
    }
    boolean begun = isBegun(word);
    Optional<? extends MergingRegion> right =
        storeContext.region(word.right()).filter(MergingRegion::leading);
    if (begun && right.isPresent() && !right.get().mergeState().isUnderWay()) {
      propose(right.get(), new MergeStep.Freeze(word.epoch(), word.left(), word.generation()));
    }
  }

  /**
   * Returns whether the local left replica has applied the {@code Prepare} and the local right one the {@code Freeze}.
   * If so, makes both durable.
   */
  private boolean isFrozen(MergeMessage word) {
    boolean begun = isBegun(word);
    boolean frozen = storeContext
        .region(word.right())
        .filter(MergeLoop::isWell)
        .filter(right -> right.mergeState().isFrozenFor(word.left(), word.generation())
            && right.descriptor().epoch().equals(word.epoch()))
        .isPresent();
    if (begun && frozen) {
      storeContext.sync();
    }
    return begun && frozen;
  }
}
