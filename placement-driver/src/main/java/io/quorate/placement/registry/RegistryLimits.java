package io.quorate.placement.registry;

import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Setting;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Limits of the registry.
 *
 * @param liveness time without heartbeats after which a store's state changes
 * @param lookupMax regions in one response
 * @param ordersMax commands in one heartbeat response; the rest follows in the next responses
 * @param vacancyTimeout how long a region's new descriptor waits for reports about the rest of its
 *     former range
 * @param staleReplicaAge age at which a replica that is not a member of its region is deleted
 */
public record RegistryLimits(
    LivenessLimits liveness,
    int lookupMax,
    int ordersMax,
    Duration vacancyTimeout,
    Duration staleReplicaAge) {
  public static RegistryLimits defaults() {
    return new RegistryLimits(
        LivenessLimits.defaults(), 1_000, 256, Duration.ofSeconds(30), Duration.ofSeconds(10));
  }

  public RegistryLimits withLiveness(LivenessLimits changed) {
    return with(builder -> builder.liveness = changed);
  }

  public RegistryLimits withStaleReplicaAge(Duration age) {
    return with(builder -> builder.staleReplicaAge = age);
  }

  /** Returns these limits with those that the schedulers' settings give. */
  public RegistryLimits following(ScheduleConfig schedule) {
    RegistryLimits limits = schedule.isGiven(Setting.STALE_REPLICA_AGE)
        ? withStaleReplicaAge(schedule.time(Setting.STALE_REPLICA_AGE))
        : this;
    Duration down = schedule.time(Setting.MAX_STORE_DOWN_TIME);
    Duration silent = Collections.min(List.of(down.dividedBy(2), liveness.disconnectedAfter()));
    return schedule.isGiven(Setting.MAX_STORE_DOWN_TIME)
        ? limits.withLiveness(new LivenessLimits(silent, down))
        : limits;
  }

  private RegistryLimits with(Consumer<Builder> change) {
    Builder builder = new Builder();
    change.accept(builder);
    return builder.build();
  }

  /** Mutable copy of the configuration. Not thread-safe; used within one call. */
  private final class Builder {
    private LivenessLimits liveness = RegistryLimits.this.liveness;
    private int lookupMax = RegistryLimits.this.lookupMax;
    private int ordersMax = RegistryLimits.this.ordersMax;
    private Duration vacancyTimeout = RegistryLimits.this.vacancyTimeout;
    private Duration staleReplicaAge = RegistryLimits.this.staleReplicaAge;

    RegistryLimits build() {
      return new RegistryLimits(liveness, lookupMax, ordersMax, vacancyTimeout, staleReplicaAge);
    }
  }
}
