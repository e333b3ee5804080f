package io.quorate.region.merge;

import io.quorate.concurrent.Futures;
import io.quorate.failure.CorruptDataException;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.namespace.NamespaceKeys;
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
 * Drives the merges of one store's regions. The leader of the left region requests the freeze of
 * the right one, then commits or aborts. The leader of the right region freezes it, and thaws it
 * after an abort. Every store reports what its replicas have on disk. All state in memory may be
 * lost at any time. Thread-safe. Works on the executor, one task at a time.
 */
public final class MergeLoop {
  private static final Logger LOG = LoggerFactory.getLogger(MergeLoop.class);

  /** Maximum number of queued messages. Further ones are dropped, since they are sent again. */
  private static final int MAX_WAITING = 1024;

  /** Access to the regions of this store and to other stores. */
  public interface StoreContext {
    StoreId self();

    Collection<? extends MergingRegion> regions();

    Optional<? extends MergingRegion> region(RegionId id);

    /** Sends a message to another store. It may be lost. */
    void sendMessage(StoreId store, byte[] bytes);

    /** Makes everything written so far durable. Blocks on disk I/O. */
    void sync();
  }

  private final StoreContext storeContext;
  private final MergeLimits limits;
  private final Executor executor;
  private final LongSupplier clock;
  private final AtomicInteger waiting = new AtomicInteger();

  // Used only on the executor.
  private final Map<RegionId, MergeProgress> merges = new HashMap<>();
  private final Map<RegionId, Long> requestedAt = new HashMap<>();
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
   * Starts a merge if this store leads the left region. After its first log entry the merge
   * continues by itself. Thread-safe.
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

  /**
   * Receives a message from another store. Returns false if it is not about a merge. Thread-safe.
   */
  public boolean onStoreMessage(long from, byte[] bytes) {
    if (!MergeMessage.isOne(bytes)) {
      return false;
    }
    later(() -> {
      try {
        onMessage(new StoreId(from), MergeMessage.decode(bytes));
      } catch (CorruptDataException e) {
        LOG.warn("merge message cannot be decoded: from_store={} cause={}", from, e.getMessage());
      }
    });
    return true;
  }

  /**
   * Called when a region was frozen on this store. Reports it to the other stores, so that they
   * need not request it. Thread-safe.
   */
  public void frozen(RegionId right, MergeState.Frozen by) {
    later(() -> storeContext.region(right).ifPresent(host -> {
      MergeMessage message = newMessage(MergeMessage.Kind.FROZEN, host, by);
      if (isFrozen(message)) {
        toAll(host.descriptor(), message);
      }
    }));
  }

  /** Continues pending merges. Called periodically. Thread-safe. */
  public void wake() {
    if (storeContext.regions().stream().anyMatch(MergeLoop::isInProgress)) {
      later(this::check);
    }
  }

  private static boolean isWell(MergingRegion host) {
    return host.failure().isEmpty();
  }

  private static boolean isInProgress(MergingRegion host) {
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
      LOG.debug("merge task rejected: store is stopping");
    }
  }

  // ------------------------------------------------------------------ on the executor

  private void check() {
    Set<RegionId> pending = new HashSet<>();
    for (MergingRegion host : storeContext.regions()) {
      MergeState state = host.mergeState();
      RegionId id = host.descriptor().id();
      if (host.leading() && state.pending().isPresent()) {
        pending.add(id);
        follow(host, state.pending().get());
      }
      if (host.leading() && state.frozen().isPresent() && isDue(id)) {
        MergeMessage message =
            newMessage(MergeMessage.Kind.HOW_DID_IT_END, host, state.frozen().get());
        toAll(host.descriptor(), message);
      }
    }
    merges.keySet().retainAll(pending);
    // A proposal to a replica that no longer exists never completes.
    proposing.removeIf(id -> storeContext.region(id).isEmpty());
    requestedAt
        .keySet()
        .retainAll(storeContext.regions().stream()
            .filter(MergeLoop::isInProgress)
            .map(host -> host.descriptor().id())
            .toList());
  }

  private static MergeMessage newMessage(
      MergeMessage.Kind kind, MergingRegion right, MergeState.Frozen by) {
    RegionDescriptor now = right.descriptor();
    return new MergeMessage(kind, by.left(), by.generation(), now.id(), now.epoch());
  }

  private void follow(MergingRegion left, MergeState.Pending merge) {
    RegionId id = left.descriptor().id();
    MergeProgress progress = merges.get(id);
    if (progress == null || progress.merge().generation() != merge.generation()) {
      progress = MergeProgress.begin(merge, clock.getAsLong());
      merges.put(id, progress);
      requestedAt.remove(id);
    }
    MergeProgress.Move move = progress.next(clock.getAsLong(), limits.timeout().toNanos());
    switch (move) {
      case GATHER, FREEZE -> {
        if (isDue(id)) {
          request(id, progress, move);
        }
      }
      case COMMIT -> propose(left, commit(left.descriptor(), merge));
      case ABORT -> propose(left, new MergeStep.Abort(merge.generation()));
    }
  }

  private boolean isDue(RegionId id) {
    Long last = requestedAt.get(id);
    long now = clock.getAsLong();
    if (last != null && now - last < limits.queryEvery().toNanos()) {
      return false;
    }
    requestedAt.put(id, now);
    return true;
  }

  private void request(RegionId left, MergeProgress progress, MergeProgress.Move move) {
    RegionDescriptor right = progress.merge().right();
    MergeMessage message = new MergeMessage(
        move == MergeProgress.Move.FREEZE
            ? MergeMessage.Kind.FREEZE
            : MergeMessage.Kind.ARE_YOU_READY,
        left,
        progress.merge().generation(),
        right.id(),
        right.epoch());
    progress.missing(move).forEach(store -> to(store, message));
  }

  private void propose(MergingRegion region, MergeStep step) {
    RegionId id = region.descriptor().id();
    if (proposing.add(id)) {
      // Bypass the limit, since this task must not be dropped. There is at most one per region.
      Futures.onComplete(
          region.merge(step),
          (done, failure) -> execute(() -> {
            proposing.remove(id);
            if (failure != null) {
              LOG.info(
                  "merge step failed: region={} step={} cause={}", id, step, failure.getMessage());
            } else if (step instanceof MergeStep.Abort || step.commits()) {
              decided(region, done.state());
            }
          }));
    }
  }

  /** Reports an abort to the right region's leader, so that it need not request it. */
  private void decided(MergingRegion left, MergeState state) {
    MergeProgress progress = merges.remove(left.descriptor().id());
    if (progress != null && isAborted(state, progress.merge().generation())) {
      RegionDescriptor right = progress.merge().right();
      toAll(
          right,
          new MergeMessage(
              MergeMessage.Kind.ABORTED,
              left.descriptor().id(),
              progress.merge().generation(),
              right.id(),
              right.epoch()));
    }
  }

  private static boolean isAborted(MergeState state, long generation) {
    return state.decision(generation).filter(decision -> !decision.committed()).isPresent();
  }

  private void toAll(RegionDescriptor region, MergeMessage message) {
    region.peers().stream().map(Peer::store).forEach(store -> to(store, message));
  }

  private void to(StoreId store, MergeMessage message) {
    if (store.equals(storeContext.self())) {
      later(() -> onMessage(store, message));
    } else {
      storeContext.sendMessage(store, message.encode());
    }
  }

  private void onMessage(StoreId from, MergeMessage message) {
    switch (message.kind()) {
      case ARE_YOU_READY -> {
        if (isBegun(message)
            && storeContext.region(message.right()).filter(MergeLoop::isWell).isPresent()) {
          to(from, message.as(MergeMessage.Kind.READY));
        }
      }
      case READY -> record(message, progress -> progress.readyAt(from));
      case FREEZE -> freeze(from, message);
      case FROZEN -> record(message, progress -> progress.confirmedBy(from));
      case HOW_DID_IT_END -> {
        if (isAborted(message)) {
          to(from, message.as(MergeMessage.Kind.ABORTED));
        }
      }
      case ABORTED ->
        storeContext
            .region(message.right())
            .filter(MergingRegion::leading)
            .filter(right -> right.mergeState().isFrozenFor(message.left(), message.generation()))
            .ifPresent(
                right -> propose(right, new MergeStep.Thaw(message.left(), message.generation())));
    }
  }

  /**
   * Returns whether the left region has aborted the merge. If it was merged itself since then, its
   * successor knows this.
   */
  private boolean isAborted(MergeMessage message) {
    return storeContext
        .region(message.left())
        .map(left -> isAborted(left.mergeState(), message.generation()))
        .orElseGet(() -> storeContext.regions().stream()
            .anyMatch(successor ->
                successor.mergeState().hasEndedWithout(message.left(), message.right())));
  }

  private void record(MergeMessage message, UnaryOperator<MergeProgress> response) {
    MergeProgress progress = merges.get(message.left());
    if (progress == null || progress.merge().generation() != message.generation()) {
      return;
    }
    MergeProgress next = response.apply(progress);
    merges.put(message.left(), next);
    long now = clock.getAsLong();
    long timeout = limits.timeout().toNanos();
    if (next.next(now, timeout) != progress.next(now, timeout)) {
      requestedAt.remove(message.left());
    }
    storeContext
        .region(message.left())
        .filter(MergingRegion::leading)
        .ifPresent(left -> left.mergeState().pending().ifPresent(merge -> follow(left, merge)));
  }

  private boolean isBegun(MergeMessage message) {
    return storeContext
        .region(message.left())
        .filter(left -> left.mergeState().isPending(message.generation()))
        .isPresent();
  }

  private void freeze(StoreId from, MergeMessage message) {
    if (isFrozen(message)) {
      to(from, message.as(MergeMessage.Kind.FROZEN));
      return;
    }
    boolean started = isBegun(message);
    Optional<? extends MergingRegion> right =
        storeContext.region(message.right()).filter(MergingRegion::leading);
    if (started && right.isPresent() && !right.get().mergeState().isUnderWay()) {
      propose(
          right.get(), new MergeStep.Freeze(message.epoch(), message.left(), message.generation()));
    }
  }

  /**
   * Returns whether the local left replica has applied the {@code Prepare} and the local right one
   * the {@code Freeze}. If so, makes both durable.
   */
  private boolean isFrozen(MergeMessage message) {
    boolean started = isBegun(message);
    boolean frozen = storeContext
        .region(message.right())
        .filter(MergeLoop::isWell)
        .filter(right -> right.mergeState().isFrozenFor(message.left(), message.generation())
            && right.descriptor().epoch().equals(message.epoch()))
        .isPresent();
    if (started && frozen) {
      storeContext.sync();
    }
    return started && frozen;
  }

  /** Returns the step that ends a confirmed merge. */
  private static MergeStep commit(RegionDescriptor left, MergeState.Pending merge) {
    // An ordinary commit would mix the leases of two namespaces.
    return NamespaceKeys.mayMerge(left.range(), merge.right().range())
        ? new MergeStep.CommitRenewing(merge.generation())
        : new MergeStep.CommitDiscarding(merge.generation());
  }
}
