package io.quorate.placement.node.member;

import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicaProgress;
import io.quorate.raft.ReplicatedLog;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the leadership of a member that stops, or whose disk is full, to another one, so that
 * nobody waits for an election. Owned by {@code PlacementNode}; blocks the thread that calls it.
 */
public final class PlacementHandover {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementHandover.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final ReplicatedLog<?> log;
  private final byte[] probe;
  private final Predicate<ReplicaId> mayLead;

  /** @param probe an entry without effect; a member that acknowledges it is alive */
  PlacementHandover(ReplicatedLog<?> log, byte[] probe) {
    this(log, probe, any -> true);
  }

  /**
   * As above.
   *
   * @param mayLead whether a member may be asked
   */
  public PlacementHandover(ReplicatedLog<?> log, byte[] probe, Predicate<ReplicaId> mayLead) {
    this.log = log;
    this.probe = probe;
    this.mayLead = mayLead;
  }

  /**
   * Tries one member after the other, starting with the one that has acknowledged most of the log.
   * A member that has just died may still have the most complete known log. So a probe entry is
   * appended first: only live members acknowledge it.
   *
   * @param timeout timeout for all members together
   * @param perMember timeout for each member
   * @return whether another member is the leader as far as this one knows, or this one was not the
   *     leader
   */
  public boolean run(Duration timeout, Duration perMember) {
    if (!log.leadership().leading()) {
      return true;
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    probe(perMember);
    for (ReplicaId successor : successors()) {
      long until = Math.min(deadline, System.nanoTime() + perMember.toNanos());
      CompletableFuture<Void> pending = log.transferLeadership(successor);
      while (!pending.isCompletedExceptionally() && System.nanoTime() - until < 0) {
        if (handedOver()) {
          LOG.info(
              "PD leadership transferred: pd={} to={}",
              log.self().store(),
              log.leadership().leader());
          return true;
        }
        new CompletableFuture<Void>()
            .completeOnTimeout(null, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
            .join();
      }
    }
    return handedOver();
  }

  /** Waits until a majority has acknowledged the probe entry, or until the timeout. */
  private void probe(Duration atMost) {
    try {
      log.propose(probe, log.leadership().term()).get(atMost.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("PD leadership transfer failed: pd={} cause={}", log.self().store(), e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean handedOver() {
    return log.leadership()
        .leader()
        .filter(leader -> !leader.equals(log.self()))
        .isPresent();
  }

  private List<ReplicaId> successors() {
    List<ReplicaId> voters = log.membership().voters();
    return log.progress().stream()
        .filter(other -> voters.contains(other.replica()) && !other.replica().equals(log.self()))
        .filter(other -> mayLead.test(other.replica()))
        .sorted(Comparator.comparingLong(ReplicaProgress::matched)
            .reversed()
            .thenComparingLong(ReplicaProgress::silentMillis))
        .map(ReplicaProgress::replica)
        .toList();
  }
}
