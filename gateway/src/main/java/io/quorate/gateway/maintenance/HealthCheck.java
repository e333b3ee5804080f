package io.quorate.gateway.maintenance;

import io.quorate.client.placement.PlacementClient;
import io.quorate.health.HealthProbe;
import io.quorate.health.HealthQuestion;
import io.quorate.health.ProcessHealth;
import io.quorate.health.ProcessHealth.Condition;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Completes what a process knows of its health by a request to PD. Owned by a gateway. Thread-safe;
 * never blocks.
 */
public final class HealthCheck implements HealthProbe {
  /** etcd's text for a full disk on its health page. */
  public static final String NO_SPACE_ALARM = "ALARM NOSPACE";

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final PlacementClient placement;
  private final Supplier<ProcessHealth> known;
  private final boolean knowsAlarm;

  /**
   * @param known returns the health of the process without a request
   * @param knowsAlarm whether that includes full disks; otherwise PD is queried for them
   */
  public HealthCheck(PlacementClient placement, Supplier<ProcessHealth> known, boolean knowsAlarm) {
    this.placement = placement;
    this.known = known;
    this.knowsAlarm = knowsAlarm;
  }

  @Override
  public CompletableFuture<ProcessHealth> check(HealthQuestion question) {
    if (!question.needsCluster()) {
      return CompletableFuture.completedFuture(known.get());
    }
    // The request may wait for an election, so the health is read after it.
    return placement
        .oracle()
        .current()
        .thenApply(confirmed -> known.get().inTerm(confirmed.term()))
        .thenCompose(own -> knowsAlarm || !question.failsOn().contains(Condition.NO_SPACE)
            ? CompletableFuture.completedFuture(own)
            : withAlarm(own))
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(
            failure -> known.get().with(Condition.NO_LEADER, "no placement driver is the leader"));
  }

  /** A gateway without the cluster key may not be allowed to list the stores. */
  private CompletableFuture<ProcessHealth> withAlarm(ProcessHealth own) {
    return placement
        .stores()
        .handle((stores, failure) -> own.with(
            Condition.NO_SPACE,
            failure == null && !Alarms.of(stores).isEmpty() ? NO_SPACE_ALARM : ""));
  }
}
