package io.quorate.region.serve.watch;

import io.quorate.concurrent.Futures;
import io.quorate.model.StoreId;
import io.quorate.raft.ReadPoint;
import io.quorate.raft.ReplicatedLog;
import io.quorate.region.command.EntryResult;
import io.quorate.region.oracle.OracleState;
import io.quorate.region.order.ResolvedRevision;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.write.InFlightWrites;
import io.quorate.region.storage.RegionStore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Determines the resolved revision of one region. The order matters: first the oracle's revision,
 * then a ReadIndex, then the region epoch, then the writes in flight. Runs on the region's mailbox,
 * except for methods marked otherwise.
 */
public final class Resolver {
  private final RegionContext context;
  private final InFlightWrites inFlight;
  private final ReplicatedLog<EntryResult> raft;
  private final RegionStore store;
  private final Consumer<ResolvedRevision> publish;
  private final Runnable applied;
  private volatile ResolvedRevision newest = ResolvedRevision.NOTHING;

  /**
   * Resolved revision from before the start. Without it and without a leader, a stale read over
   * several regions would go back to the last write of the quietest one.
   */
  private final ResolvedRevision saved;
  /**
   * Resolved revision from the leader that refers to entries which this replica has not applied
   * yet. Written on the mailbox.
   */
  private volatile ResolvedRevision awaitingApply = ResolvedRevision.NOTHING;
  /** Whether a ReadIndex is in progress. The next one uses the oracle state in {@link #waiting}. */
  private boolean confirming;

  private @Nullable OracleState waiting;

  private final AtomicLong attempted = new AtomicLong();

  /**
   * @param publish receives each resolved revision; called on any thread
   * @param applied called after each applied batch, on the apply thread
   */
  Resolver(
      RegionContext context,
      InFlightWrites inFlight,
      ReplicatedLog<EntryResult> raft,
      Consumer<ResolvedRevision> publish,
      Runnable applied) {
    this.context = context;
    this.inFlight = inFlight;
    this.raft = raft;
    this.saved = ResolvedRevision.decode(raft.savedHint());
    this.store = context.store();
    this.publish = publish;
    this.applied = applied;
  }

  /**
   * Returns the greatest resolved revision whose entries are all applied here. It is valid only for
   * its epoch version, which the caller must compare. Thread-safe.
   */
  public ResolvedRevision newest() {
    return newest;
  }

  /**
   * Determines a new resolved revision. Has no effect on a replica that is not the leader.
   * Thread-safe.
   *
   * @param current any response of the oracle; the resolved revision will not be above it
   */
  void advance(OracleState current) {
    attempted.accumulateAndGet(current.revision(), Math::max);
    ResolvedRevision known = newest;
    if (known.revision() >= current.revision()
        && known.epochVersion() == context.descriptor().epoch().version()) {
      // No revision was assigned since then, so the known resolved revision cannot increase.
      publish.accept(known);
    } else {
      context.post(() -> start(current));
    }
  }

  /** Returns the highest revision that {@link #advance} was called with. Thread-safe. */
  long attempted() {
    return attempted.get();
  }

  /**
   * Returns the resolved revision for the region's current epoch version; 0 if there is none.
   * Thread-safe.
   */
  public long resolved() {
    ResolvedRevision known =
        store.appliedIndex() >= saved.appliedIndex() ? newest.or(saved) : newest;
    return known.epochVersion() == context.descriptor().epoch().version() ? known.revision() : 0;
  }

  /** Returns whether the replica still lacks entries that it had applied before a crash. */
  public boolean isReplaying() {
    return raft.isReplaying();
  }

  /**
   * Receives a resolved revision from the region's leader. It takes effect when this replica has
   * applied as much as the leader had. Thread-safe.
   */
  void onLeaderResolved(ResolvedRevision resolvedRevision) {
    context.post(() -> {
      awaitingApply = awaitingApply.or(resolvedRevision);
      takeOver();
    });
  }

  /** Called on the apply thread after each batch. */
  public void onApplied() {
    applied.run();
    tick();
  }

  /**
   * Checks whether a resolved revision from the leader can take effect. Called after each batch and
   * periodically.
   */
  void tick() {
    if (isWaiting()) {
      context.post(this::takeOver);
    }
  }

  /**
   * Sends the commit index to the store, so that its replica can apply what the resolved revisions
   * refer to. Thread-safe.
   */
  void sendCommitIndex(StoreId store) {
    raft.sendCommitIndex(store.value());
  }

  boolean isWaiting() {
    return awaitingApply.revision() > 0;
  }

  /** Runs on the mailbox. */
  private void takeOver() {
    ResolvedRevision resolvedRevision = awaitingApply;
    if (resolvedRevision.revision() > 0 && raft.appliedIndex() >= resolvedRevision.appliedIndex()) {
      awaitingApply = ResolvedRevision.NOTHING;
      accept(resolvedRevision);
    }
  }

  private void accept(ResolvedRevision resolvedRevision) {
    ResolvedRevision before = newest;
    newest = before.or(resolvedRevision);
    if (!newest.equals(before)) {
      raft.saveHint(newest.or(saved).encode());
    }
    publish.accept(resolvedRevision);
  }

  private void start(OracleState current) {
    if (context.term() == 0) {
      return;
    }
    if (confirming) {
      waiting = waiting == null || waiting.revision() < current.revision() ? current : waiting;
    } else {
      confirming = true;
      Futures.onComplete(
          raft.readIndex(), (point, failure) -> context.post(() -> end(current, point)));
    }
  }

  private void end(OracleState current, @Nullable ReadPoint point) {
    confirming = false;
    // Read the epoch after the ReadIndex. The entries applied by then may include a split, or the
    // freeze before a merge. A frozen region determines no resolved revisions.
    RegionStore.EpochState now = store.epochState();
    // Use the locks that belong to this epoch: a split removes those on moved keys. Read them
    // before the applied index: the writes of a released lock are then applied and visible.
    long lowestCommit = now.locks().lowestCommit();
    if (point != null && point.term() == context.term() && !now.frozen()) {
      ResolvedRevision created = new ResolvedRevision(
          now.descriptor().epoch().version(),
          ResolvedRevision.decide(current.revision(), inFlight.lowestRevision(), lowestCommit),
          store.startedIndex(),
          context.appliedRevision());
      accept(created);
    }
    OracleState next = waiting;
    waiting = null;
    if (next != null) {
      start(next);
    }
  }
}
