package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;

/**
 * Tracks the copies of regions that the running operators still have to make: their slots, bytes
 * and rate. Not thread-safe; part of the {@link OperatorController}.
 */
public final class CopyTracker {
  /** The rate is measured anew after this time without a copy. */
  private static final long REST_NANOS = Duration.ofSeconds(30).toNanos();

  /** A rate needs a few heartbeats. */
  private static final long MEASURED_NANOS = Duration.ofSeconds(2).toNanos();

  /** The remaining copies of one operator. The first one is running. */
  private static final class Copies {
    private final Operator operator;
    private final List<Step.AddLearner> steps;
    private final long startedAt;
    private int slots;
    private long received;

    /** What had arrived before the operator took its learner over. It counts for no rate. */
    private long inherited;

    Copies(Operator operator, List<Step.AddLearner> steps, long startedAt) {
      this.operator = operator;
      this.steps = steps;
      this.startedAt = startedAt;
      this.slots = CopySlots.neededBy(operator.region());
    }

    /** A download stays with its sender when the leader changes. */
    StoreId sender() {
      return operator.region().leader().map(Peer::store).orElse(StoreId.NONE);
    }

    long size() {
      return operator.region().approximateBytes();
    }

    void onReport(long bytes) {
      boolean first = received == 0;
      received = Math.min(bytes, size());
      boolean takenOver =
          operator.region().descriptor().peerOn(steps.get(0).store()).isPresent();
      inherited = first && takenOver ? received : Math.min(inherited, received);
    }

    long bytesLeft() {
      return steps.size() * size() - received;
    }
  }

  private final Map<RegionId, Copies> running = new HashMap<>();

  /** Bytes of the complete copies since {@code busySince}. */
  private long copiedBytes;

  private long busySince;
  private long lastEndedAt;

  CopyTracker() {}

  /** Records that an operator has reached a step, or has started. */
  void onStep(Operator operator, int step, long now) {
    List<Step.AddLearner> left = operator.copiesFrom(step);
    Copies before = running.get(operator.id());
    if (before != null && before.steps.equals(left)) {
      return;
    }
    if (before != null) {
      copiedBytes += before.size() - before.inherited;
      onEnded(operator.id(), now);
    }
    if (!left.isEmpty()) {
      if (running.isEmpty() && !isBetweenCopies(now)) {
        copiedBytes = 0;
        busySince = now;
      }
      running.put(operator.id(), new Copies(operator, left, now));
    }
  }

  private boolean isBetweenCopies(long now) {
    return copiedBytes > 0 && now - lastEndedAt < REST_NANOS;
  }

  void onEnded(RegionId region, long now) {
    if (running.remove(region) != null) {
      lastEndedAt = now;
    }
  }

  /**
   * Keeps a copy that hangs from blocking others until its timeout. It takes no slot while its
   * receiver is silent, and only one when it is overdue.
   */
  void check(RegionInfo region, Predicate<StoreId> silent, boolean overdue) {
    Copies copies = running.get(region.descriptor().id());
    if (copies != null) {
      Step.AddLearner step = copies.steps.get(0);
      boolean stands =
          silent.test(step.store()) || region.health().downSince().containsKey(step.replica());
      int needed = stands ? 0 : CopySlots.neededBy(region);
      copies.slots = overdue ? Math.min(1, needed) : needed;
    }
  }

  CopySlots freeSlots(StoreId store) {
    CopySlots free = CopySlots.IDLE;
    for (Copies copies : running.values()) {
      if (copies.sender().equals(store)) {
        free = free.less(copies.operator.kind(), copies.slots, 0);
      }
      for (Step.AddLearner step : copies.steps) {
        if (step.store().equals(store)) {
          free = free.less(copies.operator.kind(), 0, copies.slots);
        }
      }
    }
    return free;
  }

  /**
   * Records the progress of the downloads.
   *
   * @param downloaded returns the bytes that a store reports of its running download, or 0
   */
  public void onReports(ToLongBiFunction<StoreId, RegionId> downloaded) {
    running.forEach((region, copies) -> {
      long bytes = downloaded.applyAsLong(copies.steps.get(0).store(), region);
      // A replica that catches up after its download reports nothing.
      if (bytes > 0) {
        copies.onReport(bytes);
      }
    });
  }

  /** Returns what the region's running operator has left to copy. */
  public MoveBacklog backlog(RegionId region, long now) {
    Copies copies = running.get(region);
    return copies == null
        ? MoveBacklog.NONE
        : backlog(copies.bytesLeft(), copies.received - copies.inherited, now - copies.startedAt);
  }

  /**
   * Returns what all running operators have left to copy, together with bytes that have none yet.
   */
  public MoveBacklog total(long waitingBytes, long now) {
    long left = waitingBytes;
    long done = running.isEmpty() && !isBetweenCopies(now) ? 0 : copiedBytes;
    for (Copies copies : running.values()) {
      left += copies.bytesLeft();
      done += copies.received - copies.inherited;
    }
    return backlog(left, done, now - busySince);
  }

  private static MoveBacklog backlog(long left, long done, long elapsedNanos) {
    return new MoveBacklog(
        left,
        left == 0 || done == 0 || elapsedNanos < MEASURED_NANOS
            ? Optional.empty()
            : Optional.of(Duration.ofNanos((long) ((double) elapsedNanos * left / done))));
  }
}
