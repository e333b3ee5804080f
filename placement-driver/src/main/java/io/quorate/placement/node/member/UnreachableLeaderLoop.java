package io.quorate.placement.node.member;

import io.quorate.concurrent.TaskScheduler;
import io.quorate.health.ReachabilityRule;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves PD's leadership away from a member that the others do not reach. Owned by the node. Uses
 * its own thread.
 */
public final class UnreachableLeaderLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UnreachableLeaderLoop.class);
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** Members send their heartbeats every second. */
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private final ReplicatedLog<?> log;
  private final MemberDiskLoop heartbeats;
  private final Consumer<Set<Long>> handOver;
  private final TaskScheduler thread;
  private int checks;

  /**
   * Starts the thread.
   *
   * @param handOver transfers the leadership to one of the members
   */
  public UnreachableLeaderLoop(
      ReplicatedLog<?> log, MemberDiskLoop heartbeats, Consumer<Set<Long>> handOver) {
    this.log = log;
    this.heartbeats = heartbeats;
    this.handOver = handOver;
    this.thread = new TaskScheduler("pd-" + log.self().store() + "-reachable");
    thread.task("check that the PD leader is reachable", this::check).every(PERIOD);
  }

  private void check() {
    if (!log.leadership().leading() || !heartbeats.reportedWithin(SILENCE).isEmpty()) {
      checks = 0;
      return;
    }
    List<ReplicaId> voters = log.membership().voters();
    Set<Long> responding = log.progress().stream()
        .filter(other -> voters.contains(other.replica()) && !other.replica().equals(log.self()))
        .filter(other -> other.silentMillis() <= SILENCE.toMillis())
        .map(other -> other.replica().store())
        .collect(Collectors.toSet());
    checks = ReachabilityRule.mustHandOver(voters.size(), responding.size(), /* calling= */ 0)
        ? checks + 1
        : 0;
    if (checks == ReachabilityRule.CHECKS) {
      checks = 0;
      LOG.warn(
          "transferring PD leadership, no other member reaches this one: check its peer port: pd={} to={}",
          log.self().store(),
          responding);
      handOver.accept(responding);
    }
  }

  @Override
  public void close() {
    thread.interrupt(Duration.ofSeconds(5));
  }
}
