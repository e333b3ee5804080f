package io.quorate.placement.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Registers and updates the metrics of the placement driver. Thread-safe. */
public final class PlacementMetrics {
  private final MeterRegistry registry;
  private final Counter revisions;
  private final Counter oracleRequests;

  private final Counter oracleRefusals;
  private final DistributionSummary oracleBatch;
  private final Timer oracleBarrier;
  private final Counter windowExtensions;
  private final Counter storeHeartbeats;
  private final Counter regionHeartbeats;
  private final Counter regionHeartbeatsRefused;
  private final Counter operatorsPlanned;
  private final Timer planningRound;
  private final AtomicInteger operatorsRunning = new AtomicInteger();

  public PlacementMetrics(MeterRegistry registry) {
    this.registry = registry;
    Gauge.builder("quorate.pd.operators.running", operatorsRunning, AtomicInteger::get)
        .description("operators in progress")
        .register(registry);
    revisions = Counter.builder("quorate.pd.oracle.revisions")
        .description("allocated revisions")
        .register(registry);
    oracleRequests = Counter.builder("quorate.pd.oracle.requests")
        .description("successful revision requests")
        .register(registry);
    oracleRefusals = Counter.builder("quorate.pd.oracle.refusals")
        .description("rejected revision requests")
        .register(registry);
    oracleBatch = DistributionSummary.builder("quorate.pd.oracle.batch")
        .description("revision requests per leadership confirmation")
        .register(registry);
    oracleBarrier = Timer.builder("quorate.pd.oracle.barrier")
        .description("time to confirm leadership")
        .register(registry);
    windowExtensions = Counter.builder("quorate.pd.oracle.extensions")
        .description("revision limits committed by this member as leader")
        .register(registry);
    storeHeartbeats = Counter.builder("quorate.pd.heartbeats.stores")
        .description("store heartbeats accepted")
        .register(registry);
    regionHeartbeats = Counter.builder("quorate.pd.heartbeats.regions")
        .description("region heartbeats accepted")
        .register(registry);
    regionHeartbeatsRefused = Counter.builder("quorate.pd.heartbeats.refused")
        .description("rejected region heartbeats with an outdated epoch or term")
        .register(registry);
    operatorsPlanned = Counter.builder("quorate.pd.schedule.planned")
        .description("planned operators")
        .register(registry);
    planningRound = Timer.builder("quorate.pd.schedule.round")
        .description("time of one scheduling round")
        .register(registry);
  }

  /** Registers gauges of the cluster state that this member has applied. */
  public void cluster(IntSupplier stores, IntSupplier regions, BooleanSupplier leading) {
    Gauge.builder("quorate.pd.stores", stores::getAsInt)
        .description("registered stores")
        .register(registry);
    Gauge.builder("quorate.pd.regions", regions::getAsInt)
        .description("known regions")
        .register(registry);
    Gauge.builder("quorate.pd.leading", () -> leading.getAsBoolean() ? 1 : 0)
        .description("1 if this member is the PD leader and serves requests")
        .register(registry);
  }

  /** Registers a gauge that only the leader knows. On other members its value is NaN. */
  public void judged(String name, String description, Supplier<Optional<Long>> number) {
    Gauge.builder(
            "quorate.pd." + name, () -> number.get().map(Long::doubleValue).orElse(Double.NaN))
        .description(description)
        .register(registry);
  }

  /** Registers gauges for the disk of this member's data directory. */
  public void disk(LongSupplier available, BooleanSupplier isFull) {
    Gauge.builder("quorate.pd.disk.available", available::getAsLong)
        .baseUnit("bytes")
        .description("free space on the disk of the data directory")
        .register(registry);
    Gauge.builder("quorate.pd.disk.full", () -> isFull.getAsBoolean() ? 1 : 0)
        .description("1 while less than --disk-reserve is free")
        .register(registry);
  }

  public void onResponse(int requestCount, long numbers) {
    oracleRequests.increment(requestCount);
    revisions.increment((double) numbers);
  }

  public void refused(int requestCount) {
    oracleRefusals.increment(requestCount);
  }

  public void confirmed(int requestCount, long nanos) {
    oracleBatch.record(requestCount);
    oracleBarrier.record(nanos, TimeUnit.NANOSECONDS);
  }

  public void windowExtended() {
    windowExtensions.increment();
  }

  public void onStoreHeartbeat() {
    storeHeartbeats.increment();
  }

  public void operatorsRunning(int count) {
    operatorsRunning.set(count);
  }

  /** Adds to the number of operators that ended with this result. */
  public void operatorsEnded(String how, long count) {
    Counter.builder("quorate.pd.operators.ended")
        .description("finished operators by result")
        .tag("state", how)
        .register(registry)
        .increment((double) count);
  }

  public void planned(int operators, long nanos) {
    operatorsPlanned.increment(operators);
    planningRound.record(nanos, TimeUnit.NANOSECONDS);
  }

  public void onRegionHeartbeats(int accepted, int refused) {
    regionHeartbeats.increment(accepted);
    regionHeartbeatsRefused.increment(refused);
  }
}
