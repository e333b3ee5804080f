package io.quorate.raft.host;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.concurrent.BatchCounter;
import io.quorate.raft.storage.DatabaseMetrics;
import io.quorate.raft.transport.RaftTransport;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Metrics of a host, summed over all groups. Thread-safe; never blocks. */
final class RaftMetrics {
  /**
   * Upper bounds of the latency buckets. An fsync of a good disk takes about half a millisecond.
   * Five seconds indicate a failed election.
   */
  private static final Duration[] BUCKETS = {
    Duration.ofNanos(500_000),
    Duration.ofMillis(1),
    Duration.ofMillis(2),
    Duration.ofMillis(5),
    Duration.ofMillis(10),
    Duration.ofMillis(20),
    Duration.ofMillis(50),
    Duration.ofMillis(100),
    Duration.ofMillis(500),
    Duration.ofSeconds(1),
    Duration.ofSeconds(5)
  };

  private final Timer propose;
  private final Timer apply;
  private final DistributionSummary applyEntries;

  RaftMetrics(MeterRegistry registry, Map<Long, Group> groups) {
    propose =
        timer(registry, "quorate.raft.propose", "time from a proposal to its result, if applied");
    apply = timer(registry, "quorate.raft.apply", "time to apply one batch of committed entries");
    applyEntries = DistributionSummary.builder("quorate.raft.apply.entries")
        .description("committed entries applied in one batch")
        .register(registry);
    Gauge.builder("quorate.raft.groups", groups, Map::size)
        .description("replicas running on this store")
        .register(registry);
    Gauge.builder("quorate.raft.leading", groups, RaftMetrics::leading)
        .description("replicas that are leaders")
        .register(registry);
    Gauge.builder("quorate.raft.sleeping", groups, RaftMetrics::sleeping)
        .description("idle replicas that send no heartbeats and run no timers")
        .register(registry);
  }

  private static long sleeping(Map<Long, Group> groups) {
    return groups.values().stream()
        .filter(group -> group.sleep().state().isAsleep())
        .count();
  }

  /** Registers the metrics of the parts that the groups share. */
  static void bind(MeterRegistry registry, HostParts host) {
    DatabaseMetrics.bind(registry, host.database());
    bindLeaderChecks(registry, host.transport());
    bindLoops(registry, host.loops());
    host.ranges().bind(registry);
  }

  private static void bindLeaderChecks(MeterRegistry registry, RaftTransport transport) {
    bind(
        registry,
        "quorate.raft.leader.checks",
        "messages to other stores that confirm leadership for reads",
        transport.leaderChecks());
  }

  private static void bindLoops(MeterRegistry registry, HostLoops loops) {
    bind(
        registry,
        "quorate.raft.append.rounds",
        "shared writes of log entries",
        loops.append().rounds());
    bind(
        registry,
        "quorate.raft.apply.rounds",
        "shared writes of applied entries",
        loops.apply().rounds());
    FunctionCounter.builder(
            "quorate.raft.append.delay", loops.append(), loop -> loop.delayNanos() / 1e9)
        .baseUnit("seconds")
        .description("time by which writes of log entries took longer than 5 ms")
        .register(registry);
  }

  private static void bind(MeterRegistry registry, String name, String what, BatchCounter counter) {
    FunctionCounter.builder(name, counter, BatchCounter::batches)
        .description(what)
        .register(registry);
    FunctionCounter.builder(name + ".groups", counter, BatchCounter::items)
        .description("groups in " + what)
        .register(registry);
  }

  private static Timer timer(MeterRegistry registry, String name, String what) {
    return Timer.builder(name).description(what).serviceLevelObjectives(BUCKETS).register(registry);
  }

  private static long leading(Map<Long, Group> groups) {
    return groups.values().stream()
        .filter(group -> group.leadership().leadingTerm() > 0)
        .count();
  }

  void proposed(long nanos) {
    propose.record(nanos, TimeUnit.NANOSECONDS);
  }

  void applied(int entries, long nanos) {
    apply.record(nanos, TimeUnit.NANOSECONDS);
    applyEntries.record(entries);
  }
}
