package io.quorate.raft.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.BatchCounter;
import io.quorate.proto.CheckLeaderRequest;
import io.quorate.proto.CheckLeaderResponse;
import io.quorate.proto.GroupTerm;
import io.quorate.proto.RaftFrame;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Batches the ReadIndex requests to one store. At most one message is pending; groups that send a
 * request meanwhile share the next one. The size is bounded by the number of groups, since a newer
 * request of a group replaces the older one. It also measures the round-trip time, by empty
 * requests while there are no others. Thread-safe.
 */
final class CheckLeaderBatcher implements OutboundBuffer.FrameContributor {
  private record PendingCheck(GroupTerm request, long round, Consumer<Boolean> onResponse) {}

  private static final long MEASURE_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The round of an empty request. It does not hold up the real ones. */
  private static final long MEASUREMENT = -1;

  private final BatchCounter sent;
  private final RoundTripTime roundTrip = new RoundTripTime();
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private Map<Long, PendingCheck> waiting = new LinkedHashMap<>();

  @GuardedBy("lock")
  private List<PendingCheck> inProgress = List.of();

  @GuardedBy("lock")
  private long round;
  /** When the pending message was sent; 0 if none is pending. */
  @GuardedBy("lock")
  private long sentNanos;

  private volatile long lastSampleNanos = System.nanoTime() - MEASURE_EVERY_NANOS;

  @GuardedBy("lock")
  private boolean measurementDue;

  /** When the pending empty request was sent; 0 if none is pending. */
  @GuardedBy("lock")
  private long measuringSinceNanos;

  /** @param sent counts messages and the groups in them */
  CheckLeaderBatcher(BatchCounter sent) {
    this.sent = sent;
  }

  /** Asks the store with the next message; a lost stream answers no. */
  void requestConfirmation(GroupTerm request, long ofRound, Consumer<Boolean> onResponse) {
    lock.lock();
    try {
      // Another voter may have ended this round already, and the next one may have come first.
      waiting.merge(
          request.getGroupId(),
          new PendingCheck(request, ofRound, onResponse),
          (old, added) -> added.round() - old.round() >= 0 ? added : old);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the round-trip time; 0 if it is not known yet. */
  long roundTripNanos() {
    return roundTrip.nanos();
  }

  /**
   * Lets the next frame measure the round-trip time, if it is time for that. Returns whether it is.
   */
  boolean measureIfDue(long nowNanos) {
    if (nowNanos - lastSampleNanos < MEASURE_EVERY_NANOS) {
      return false;
    }
    lock.lock();
    try {
      measurementDue = measuringSinceNanos == 0;
      return measurementDue;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean contributeMeasurement(RaftFrame.Builder frame) {
    if (!measurementDue) {
      return false;
    }
    measurementDue = false;
    measuringSinceNanos = System.nanoTime() | 1;
    frame.setCheckLeader(CheckLeaderRequest.newBuilder().setRound(MEASUREMENT));
    return true;
  }

  /** @param sinceNanos 0 if the request was not pending */
  @GuardedBy("lock")
  private void sample(long sinceNanos) {
    if (sinceNanos != 0) {
      long now = System.nanoTime();
      roundTrip.add(now - sinceNanos, now);
      lastSampleNanos = now;
    }
  }

  @Override
  public boolean contribute(RaftFrame.Builder frame) {
    lock.lock();
    try {
      if (waiting.isEmpty() || !inProgress.isEmpty()) {
        return contributeMeasurement(frame);
      }
      inProgress = new ArrayList<>(waiting.values());
      sentNanos = System.nanoTime() | 1;
      waiting = new LinkedHashMap<>();
      CheckLeaderRequest.Builder confirm = CheckLeaderRequest.newBuilder().setRound(++round);
      inProgress.forEach(query -> confirm.addGroups(query.request()));
      frame.setCheckLeader(confirm);
      sent.count(inProgress.size());
      return true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Delivers the answers and returns whether more requests are waiting. Ignores responses of
   * earlier rounds.
   */
  boolean onResponse(CheckLeaderResponse response) {
    List<PendingCheck> done;
    boolean more;
    lock.lock();
    try {
      if (response.getRound() == MEASUREMENT) {
        sample(measuringSinceNanos);
        measuringSinceNanos = 0;
      }
      if (response.getRound() != round) {
        return false;
      }
      sample(sentNanos);
      done = inProgress;
      inProgress = List.of();
      sentNanos = 0;
      more = !waiting.isEmpty();
    } finally {
      lock.unlock();
    }
    Set<Integer> refused = new HashSet<>(response.getRefusedList());
    for (int i = 0; i < done.size(); i++) {
      done.get(i).onResponse().accept(!refused.contains(i));
    }
    return more;
  }

  /** Answers all pending and waiting requests with false after the stream was lost. */
  void lost() {
    List<PendingCheck> done = new ArrayList<>();
    lock.lock();
    try {
      done.addAll(inProgress);
      Collection<PendingCheck> unsent = waiting.values();
      done.addAll(unsent);
      inProgress = List.of();
      sentNanos = 0;
      waiting = new LinkedHashMap<>();
      round++;
      measuringSinceNanos = 0;
    } finally {
      lock.unlock();
    }
    done.forEach(query -> query.onResponse().accept(false));
  }
}
