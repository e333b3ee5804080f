package io.quorate.store.health;

import io.quorate.concurrent.Futures;
import io.quorate.gateway.EtcdGateway;
import io.quorate.health.ProcessHealth;
import io.quorate.health.ProcessHealth.Condition;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.NamespaceStatus;
import io.quorate.proto.StoreHealthReport;
import io.quorate.proto.StoreStats;
import io.quorate.raft.host.RaftHost;
import io.quorate.store.placement.StoreSpace;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Collects the health of a store from its parts and from PD's heartbeat responses. Owner:
 * {@code StoreNode}. Thread-safe.
 */
public final class Readiness {
  private static final String UNKNOWN = "the placement driver has not evaluated this store yet";

  private final RaftHost raft;
  private final StoreHealth failures;
  private final StoreSpace space;
  private final Supplier<ProcessHealth> others;

  private volatile StoreHealthReport report =
      StoreHealthReport.newBuilder().setNeeded(UNKNOWN).build();

  /** Stays empty: the later loss of another store must not take this one out of service. */
  private volatile String incomplete = UNKNOWN;

  private volatile boolean unreachable;

  /**
   * Creates the readiness of a store that PD has not evaluated yet.
   *
   * @param others returns the health of the other parts of the process
   */
  public Readiness(
      RaftHost raft, StoreHealth failures, StoreSpace space, Supplier<ProcessHealth> others) {
    this.raft = raft;
    this.failures = failures;
    this.space = space;
    this.others = others;
    Futures.ignore(raft.divergence().thenAccept(failures::fail));
  }

  /** Takes the report of a response. The responses of a store arrive one at a time. */
  public void onHeartbeat(HeartbeatResponse response) {
    StoreHealthReport next = response.getHealth();
    if (next.hasFailuresSurvived()) {
      report = next;
      incomplete = incomplete.isEmpty() ? "" : next.getIncomplete();
    } else {
      report = report.toBuilder().setNeeded(UNKNOWN).clearFailuresSurvived().build();
    }
  }

  /** Tells PD whether the store still waits for its share of the replicas. */
  public void addTo(StoreStats.Builder stats) {
    stats.setFilling(!incomplete.isEmpty() && !incomplete.equals(UNKNOWN));
    stats.setUnreachable(unreachable);
  }

  /** Records whether no other store reaches this one. */
  public void setUnreachable(boolean now) {
    unreachable = now;
  }

  /** Returns the conditions that are known without a request, except the {@link #alarm}. */
  public ProcessHealth health() {
    StoreHealthReport last = report;
    return new ProcessHealth(Map.of(), last.getTerm())
        .with(Condition.FAULT, raft.diskStall())
        .with(Condition.STARTING, raft.pendingStartup())
        .with(Condition.STARTING, incomplete)
        .with(Condition.KEYS_UNAVAILABLE, last.getUnavailable())
        .with(Condition.NEEDED, last.getNeeded())
        .with(Condition.DEGRADED, failures.detail())
        .with(
            Condition.DEGRADED,
            unreachable ? "no other store reaches this one: check its peer port" : "")
        .and(others.get());
  }

  /** Returns etcd's alarm if a full disk or the quota refuses writes; otherwise an empty text. */
  public String alarm() {
    return quota().filter(status -> status.getInfo().getNoSpace()).isPresent()
        ? EtcdGateway.NO_SPACE_ALARM
        : space.alarm();
  }

  /** Describes a failure with which the store continues; empty if there is none. */
  public String trouble() {
    return Stream.of(raft.diskStall(), failures.detail(), alarm())
        .filter(reason -> !reason.isEmpty())
        .findFirst()
        .orElse("");
  }

  /** Returns the further failures that the cluster survives; empty if PD has not reported them. */
  public Optional<Integer> failuresSurvived() {
    return Optional.of(report)
        .filter(StoreHealthReport::hasFailuresSurvived)
        .map(StoreHealthReport::getFailuresSurvived);
  }

  /** Returns how many failures fewer the cluster survives than it is meant to. */
  Optional<Integer> failuresLacking() {
    return Optional.of(report)
        .filter(StoreHealthReport::hasFailuresSurvived)
        .map(StoreHealthReport::getFailuresLacking);
  }

  /** Returns the size and the quota of the namespace {@code default}; empty if it has no quota. */
  public Optional<NamespaceStatus> quota() {
    return Optional.of(report).filter(StoreHealthReport::hasQuota).map(StoreHealthReport::getQuota);
  }
}
