package io.quorate.store;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.concurrent.BatchCounter;
import io.quorate.gateway.EtcdGateway;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.serve.lease.SharedLeaseContext;
import io.quorate.store.serve.FairShareMetrics;
import io.quorate.store.serve.StoreService;
import io.quorate.store.serve.WatchService;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Registers the metrics that belong to no single component of the store. Owner: {@link StoreNode}.
 * Thread-safe.
 */
final class StoreMetrics {

  /** The lines of the metrics that etcd has too. None of them names a tenant or a user. */
  private static final Pattern OF_ETCD = Pattern.compile("^(# \\w+ )?(etcd|grpc|process)_");

  private StoreMetrics() {}

  static void bind(
      MeterRegistry registry, StoreEngine engine, StoreService exchange, WatchService watches) {
    Gauge.builder("quorate.store.regions", engine, store -> store.regions().size())
        .description("region replicas on this store")
        .register(registry);
    Gauge.builder("quorate.store.regions.led", engine, store -> store.led().size())
        .description("region replicas on this store that are leaders")
        .register(registry);
    Gauge.builder("quorate.store.revision", engine, StoreEngine::highestRevision)
        .description("highest revision seen")
        .register(registry);
    Gauge.builder("quorate.store.streams", exchange, StoreService::openStreams)
        .description("connected client streams")
        .register(registry);
    bindRequests(registry, engine, exchange);
    FairShareMetrics.bind(registry, exchange.gate(), "sdk");
    Gauge.builder("quorate.watch.streams", watches, WatchService::openStreams)
        .description("open watch streams")
        .register(registry);
    count(
        registry,
        engine,
        "kept.alive",
        SharedLeaseContext.Count.KEPT_ALIVE,
        "successful lease keep-alives");
    count(registry, engine, "expired", SharedLeaseContext.Count.EXPIRED, "leases found expired");
    count(registry, engine, "revoked", SharedLeaseContext.Count.REVOKED, "lease revocations");
    count(
        registry,
        engine,
        "ended",
        SharedLeaseContext.Count.ENDED,
        "revoked leases whose keys are all deleted");
    Gauge.builder(
            "quorate.lease.revoking",
            engine,
            store -> store.led().stream().mapToInt(one -> one.revoking().size()).sum())
        .description("revoked leases whose keys are not all deleted yet")
        .register(registry);
    Gauge.builder(
            "quorate.transaction.locks",
            engine,
            store ->
                store.led().stream().mapToInt(region -> region.txns().open()).sum())
        .description("locks of distributed transactions in regions led by this store")
        .register(registry);
    Gauge.builder(
            "quorate.transaction.lock.age.oldest",
            engine,
            store -> store.led().stream()
                .mapToLong(region -> region.txns().oldest())
                .max()
                .orElse(0))
        .baseUnit("milliseconds")
        .description("age of the oldest lock")
        .register(registry);
  }

  static void bind(
      MeterRegistry registry, ChannelFactory channels, Supplier<Duration> placementSilence) {
    FunctionCounter.builder(
            "quorate.store.connections.silent", channels, ChannelFactory::silentConnections)
        .description("connections to stores and placement drivers closed without a response")
        .register(registry);
    Gauge.builder(
            "quorate.store.placement.silence", () -> placementSilence.get().toMillis() / 1000.0)
        .baseUnit("seconds")
        .description("time since the PD leader last responded to a heartbeat")
        .register(registry);
  }

  static void bind(MeterRegistry registry, EtcdGateway gateway) {
    FairShareMetrics.bind(registry, gateway.gate(), "etcd");
    Gauge.builder("quorate.gateway.streams", gateway, EtcdGateway::openStreams)
        .description("open streams and queued calls of the etcd API")
        .register(registry);
  }

  static void bind(MeterRegistry registry, RequestMemory memory) {
    Gauge.builder("quorate.state.memory.used", memory.state(), MemoryPool::used)
        .baseUnit("bytes")
        .description("memory in use by watches, leases and locks")
        .register(registry);
    Gauge.builder("quorate.state.memory.limit", memory.state(), MemoryPool::limit)
        .baseUnit("bytes")
        .description("memory limit for watches, leases and locks together")
        .register(registry);
    for (MemoryPool pool : memory.pools()) {
      Gauge.builder("quorate.request.memory.used", pool, MemoryPool::used)
          .baseUnit("bytes")
          .tags("part", pool.name())
          .description("memory in use by requests")
          .register(registry);
      Gauge.builder("quorate.request.memory.limit", pool, MemoryPool::limit)
          .baseUnit("bytes")
          .tags("part", pool.name())
          .description("memory limit for requests")
          .register(registry);
      FunctionCounter.builder("quorate.request.memory.refusals", pool, MemoryPool::refusals)
          .tags("part", pool.name())
          .description("rejected memory reservations")
          .register(registry);
    }
  }

  private static void bindRequests(
      MeterRegistry registry, StoreEngine engine, StoreService exchange) {
    Gauge.builder("quorate.store.requests.queued", exchange, StoreService::queuedRequestBytes)
        .baseUnit("bytes")
        .description("bytes of pending requests")
        .register(registry);
    batches(registry, exchange.counters().received(), "quorate.store.request", "requests");
    batches(registry, exchange.counters().sent(), "quorate.store.response", "responses");
    FunctionCounter.builder(
            "quorate.store.response.wakeups", exchange.counters().wakeUps(), BatchCounter::batches)
        .description("times that a connection's event loop was woken to send responses")
        .register(registry);
    batches(registry, engine.readRounds(), "quorate.region.read", "reads");
    FunctionCounter.builder("quorate.store.records.read", engine, StoreEngine::recordsRead)
        .description("records read from the database, including deleted keys")
        .register(registry);
  }

  private static void batches(
      MeterRegistry registry, BatchCounter counter, String name, String items) {
    FunctionCounter.builder(name + ".batches", counter, BatchCounter::batches)
        .description("batches of " + items)
        .register(registry);
    FunctionCounter.builder(name + ".batched", counter, BatchCounter::items)
        .description(items + " in these batches")
        .register(registry);
  }

  private static void count(
      MeterRegistry registry,
      StoreEngine engine,
      String name,
      SharedLeaseContext.Count what,
      String words) {
    FunctionCounter.builder(
            "quorate.lease." + name, engine, store -> store.leases().counted(what))
        .description(words + ", in lease owner regions led by this store")
        .register(registry);
  }

  /**
   * Returns the source of the page {@code /metrics} of the client port, if the registry has one.
   * All tenants reach that port.
   */
  static Optional<Supplier<String>> scrape(MeterRegistry metrics) {
    return metrics instanceof PrometheusMeterRegistry registry
        ? Optional.of(() -> ofEtcd(registry.scrape()))
        : Optional.empty();
  }

  static String ofEtcd(String page) {
    return page.lines()
        .filter(OF_ETCD.asPredicate())
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }
}
