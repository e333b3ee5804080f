package io.quorate.region.watch;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.PreemptiveAccount;
import io.quorate.memory.Spool;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.region.storage.RegionStore;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Creates watch hubs and connections with the limits, metrics and memory of one store. Owned by the
 * store's engine. Thread-safe.
 */
public final class WatchFactory {
  private final WatchLimits limits;
  private final MemoryPool events;
  private final WatchMeters meters;
  private final ScanCache scans;

  /**
   * The events that the connections of a namespace may queue together, as long as it has a
   * connection.
   */
  private final LoadingCache<Integer, MemoryPool> shares =
      Caffeine.newBuilder().weakValues().build(this::newShare);

  /** The watches of all connections that are charged to a pool. */
  private final LoadingCache<MemoryPool, PreemptiveAccount> accounts =
      Caffeine.newBuilder().weakValues().build(PreemptiveAccount::new);

  /** Creates a factory whose version scans use the JVM's temporary directory. */
  public WatchFactory(WatchLimits limits, MeterRegistry metrics) {
    this(limits, metrics, Spool.temporary());
  }

  /**
   * Creates a factory.
   *
   * @param spool holds the results of version scans
   */
  public WatchFactory(WatchLimits limits, MeterRegistry metrics, Spool spool) {
    this.scans = new ScanCache(spool);
    this.limits = limits;
    this.events = new MemoryPool("queued events", limits.storeBytes(), Duration.ZERO);
    this.meters = new WatchMeters(metrics, events);
  }

  /**
   * Creates the hub of one replica.
   *
   * @param onBroken receives the reason if the replica's data cannot be read
   */
  public WatchHub hub(RegionStore store, Consumer<String> onBroken) {
    return new WatchHub(store, limits, meters, scans, onBroken);
  }

  /**
   * Creates a connection.
   *
   * @param threads may block on disk I/O
   * @param compacted returns the compacted revision; watches that start below it are refused
   * @param router passes a new watch to its region
   */
  public WatchConnection connect(
      WatchSink sink,
      Executor threads,
      LongSupplier compacted,
      Consumer<WatchRegistration> router) {
    return new WatchConnection(
        limits,
        shares.get(sink.namespace()),
        accounts.get(sink.watchMemory()),
        sink,
        threads,
        compacted,
        router);
  }

  private MemoryPool newShare(int namespace) {
    return namespace == NamespaceKeys.DEFAULT
        ? events
        : events.child(events.name(), (limits.storeBytes() + 1) / 2);
  }
}
