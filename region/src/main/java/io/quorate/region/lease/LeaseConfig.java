package io.quorate.region.lease;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Limits for leases.
 *
 * @param minTtlSeconds minimum TTL; lower requests are raised to it, so that a lease survives an
 *     election
 * @param checkpointEvery interval after which the remaining time of a lease without keep-alives is
 *     recorded in the log; leases with a shorter TTL have no checkpoints
 * @param maxCheckpointEntries maximum number of checkpoints in one log entry
 * @param expiriesPerSecond maximum number of leases that one store lets expire per second; the
 *     others wait
 * @param grace additional time for every lease when its owner region gets a new leader
 * @param maxIds maximum number of leases in one keep-alive, or in one page of a list
 * @param maxRegistering maximum number of pending lease registrations of one region
 * @param callTimeout time after which a request to an owner region counts as failed
 * @param retryAfter delay before the revocation of an expired lease is proposed again
 */
public record LeaseConfig(
    long minTtlSeconds,
    Duration checkpointEvery,
    int maxCheckpointEntries,
    int expiriesPerSecond,
    Duration grace,
    int maxIds,
    int maxRegistering,
    Duration callTimeout,
    Duration retryAfter) {
  /** Maximum TTL in seconds (etcd server/lease/lessor.go, MaxLeaseTTL). */
  public static final long MAX_TTL_SECONDS = 9_000_000_000L;

  public static LeaseConfig defaults() {
    return new LeaseConfig(
        2,
        Duration.ofMinutes(5),
        1000,
        2000,
        Duration.ofSeconds(1),
        10_000,
        10_000,
        Duration.ofSeconds(3),
        Duration.ofMillis(200));
  }

  public LeaseConfig withCheckpointEvery(Duration every) {
    return with(builder -> builder.checkpointEvery = every);
  }

  public LeaseConfig withGrace(Duration afterElections) {
    return with(builder -> builder.grace = afterElections);
  }

  private LeaseConfig with(Consumer<Builder> change) {
    Builder builder = new Builder();
    change.accept(builder);
    return builder.build();
  }

  /** Mutable copy of the configuration. Not thread-safe; used within one call. */
  private final class Builder {
    private long minTtlSeconds = LeaseConfig.this.minTtlSeconds;
    private Duration checkpointEvery = LeaseConfig.this.checkpointEvery;
    private int maxCheckpointEntries = LeaseConfig.this.maxCheckpointEntries;
    private int expiriesPerSecond = LeaseConfig.this.expiriesPerSecond;
    private Duration grace = LeaseConfig.this.grace;
    private int maxIds = LeaseConfig.this.maxIds;
    private int maxRegistering = LeaseConfig.this.maxRegistering;
    private Duration callTimeout = LeaseConfig.this.callTimeout;
    private Duration retryAfter = LeaseConfig.this.retryAfter;

    LeaseConfig build() {
      return new LeaseConfig(
          minTtlSeconds,
          checkpointEvery,
          maxCheckpointEntries,
          expiriesPerSecond,
          grace,
          maxIds,
          maxRegistering,
          callTimeout,
          retryAfter);
    }
  }
}
