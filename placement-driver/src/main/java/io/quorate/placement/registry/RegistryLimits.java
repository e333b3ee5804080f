package io.quorate.placement.registry;

import java.time.Duration;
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
