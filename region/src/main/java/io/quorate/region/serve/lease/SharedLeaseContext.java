package io.quorate.region.serve.lease;

import io.quorate.region.lease.LeaseConfig;
import io.quorate.region.serve.expiry.ExpiryClock;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Lease state that all regions of a store share: configuration, quota, counters and the connection
 * to owner regions. Thread-safe.
 */
public final class SharedLeaseContext {
  /** Counters of events for leases whose owner regions are led by this store. */
  public enum Count {
    KEPT_ALIVE,
    EXPIRED,
    REVOKED,
    ENDED
  }

  private final LeaseConfig config;
  private final LeaseQuota quota;
  private final ExpiryClock expiryClock = new ExpiryClock();
  private final LeaseTimesExchange times = new LeaseTimesExchange();
  private volatile LeaseOwnerClient ownerClient = LeaseOwnerClient.NONE;
  private volatile Runnable reaper = () -> {};
  private volatile LongSupplier keepAliveDelay = () -> 0;
  private volatile OptionalLong outage = OptionalLong.empty();
  private final Map<Count, LongAdder> counts = new EnumMap<>(Count.class);

  /** @param now monotonic time in nanoseconds, on the clock of the regions */
  public SharedLeaseContext(LeaseConfig config, long now) {
    this.config = config;
    this.quota = new LeaseQuota(config.expiriesPerSecond(), now);
    for (Count count : Count.values()) {
      counts.put(count, new LongAdder());
    }
  }

  /** Adds to a counter. */
  public void count(Count what, long times) {
    Objects.requireNonNull(counts.get(what)).add(times);
  }

  /** Returns a counter. */
  public long counted(Count what) {
    return Objects.requireNonNull(counts.get(what)).sum();
  }

  /**
   * Records that PD is silent now. A keep-alive may need it for a login, a permission check or a
   * route.
   */
  public void onPlacementSilent(long now) {
    outage = OptionalLong.of(now);
  }

  /**
   * Sets the source of the time, in nanoseconds, for which a keep-alive may now wait unread in the
   * servers.
   */
  public void delayBy(LongSupplier nanos) {
    keepAliveDelay = nanos;
  }

  /**
   * Returns the time up to which all keep-alives have been read. Only leases that had ended by then
   * expire.
   */
  long readUpTo(long now) {
    return now - keepAliveDelay.getAsLong();
  }

  /** Returns when PD was last found silent; empty if it never was. */
  OptionalLong lastOutage() {
    return outage;
  }

  public LeaseConfig config() {
    return config;
  }

  /** Returns the limit for the leases that may expire on this store. */
  public LeaseQuota quota() {
    return quota;
  }

  /**
   * Sets the client for owner regions and the reaper that carries out revocations.
   *
   * @param wake called when a revocation has started in an owner region that this store leads; must
   *     be short
   */
  public void connect(LeaseOwnerClient to, Runnable wake) {
    ownerClient = to;
    reaper = wake;
  }

  /** Returns the clock for keys with a time to live of their own. */
  public ExpiryClock expiryClock() {
    return expiryClock;
  }

  public LeaseTimesExchange times() {
    return times;
  }

  public LeaseOwnerClient ownerClient() {
    return ownerClient;
  }

  /** Notifies the reaper that a lease is being revoked. */
  public void wakeReaper() {
    reaper.run();
  }
}
