package io.quorate.placement.node.member;

import io.quorate.concurrent.TaskScheduler;
import io.quorate.health.ClosedClientPorts;
import io.quorate.health.ReachabilityRule;
import io.quorate.health.SickStores;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.proto.StoreStatus;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves PD's leadership away from a member that the others or the clients do not reach, or whose
 * server has too little CPU time. Owned by the node. Uses its own thread.
 */
public final class UnreachableLeaderLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UnreachableLeaderLoop.class);
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** Members send their heartbeats every second. */
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private final PlacementGroup group;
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
      PlacementGroup group, MemberDiskLoop heartbeats, Consumer<Set<Long>> handOver) {
    this.group = group;
    this.log = group.log();
    this.heartbeats = heartbeats;
    this.handOver = handOver;
    this.thread = new TaskScheduler("pd-" + log.self().store() + "-reachable");
    thread.task("check that the PD leader is reachable", this::check).every(PERIOD);
  }

  private void check() {
    if (!log.leadership().leading()) {
      checks = 0;
      return;
    }
    Set<Long> responding = responding();
    boolean peerPort = ReachabilityRule.mustHandOver(
        log.membership().voters().size(),
        responding.size(),
        heartbeats.reportedWithin(SILENCE).size());
    Set<Long> successors = peerPort ? responding : successorsForClients(responding);
    checks = successors.isEmpty() ? 0 : checks + 1;
    if (checks == ReachabilityRule.CHECKS) {
      checks = 0;
      LOG.warn(
          "transferring PD leadership, this member is not reached: check its {}: pd={} to={}",
          peerPort ? "peer port" : "client port and its CPU limit",
          log.self().store(),
          successors);
      handOver.accept(successors);
    }
  }

  private Set<Long> responding() {
    List<ReplicaId> voters = log.membership().voters();
    return log.progress().stream()
        .filter(other -> voters.contains(other.replica()) && !other.replica().equals(log.self()))
        .filter(other -> other.silentMillis() <= SILENCE.toMillis())
        .map(other -> other.replica().store())
        .collect(Collectors.toSet());
  }

  /** Returns none unless the server of this member is unfit to serve clients. */
  private Set<Long> successorsForClients(Set<Long> responding) {
    List<StoreStatus> stores = group.registry().stores().orElse(List.of());
    ClosedClientPorts closed = ClosedClientPorts.of(stores);
    SickStores sick = SickStores.of(stores);
    Set<String> unfit = stores.stream()
        .filter(store -> closed.includes(store) || sick.isStarved(store.getStats()))
        .map(store -> store.getStore().getPeerAddress())
        .collect(Collectors.toSet());
    Map<Long, String> members = group.addresses();
    return unfit.contains(members.get(log.self().store()))
        ? responding.stream()
            .filter(member -> !unfit.contains(members.get(member)))
            .collect(Collectors.toSet())
        : Set.of();
  }

  @Override
  public void close() {
    thread.interrupt(Duration.ofSeconds(5));
  }
}
