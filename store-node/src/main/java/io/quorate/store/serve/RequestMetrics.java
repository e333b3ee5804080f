package io.quorate.store.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.proto.OperationStats;
import io.quorate.proto.RecentRequests;
import io.quorate.proto.Request;
import io.quorate.raft.WriteDelay;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Records the result and latency of each request: for Prometheus, and as a summary of the last
 * minute for PD. Thread-safe.
 */
public final class RequestMetrics {
  public static final Duration[] BUCKETS = LongStream.of(
          250,
          500,
          1_000,
          2_500,
          5_000,
          10_000,
          25_000,
          50_000,
          100_000,
          250_000,
          500_000,
          1_000_000,
          2_500_000,
          5_000_000,
          10_000_000)
      .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
      .toArray(Duration[]::new);

  private static final long SLICE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int SLICES = 12;
  private static final long MAX_MICROS = TimeUnit.HOURS.toMicros(1);
  /** One decimal digit gives percentiles to 6 %, with 4 KiB for each histogram. */
  private static final int DIGITS = 1;

  /** The requests of one kind in a few seconds. */
  private record Slice(Histogram micros, Map<String, Long> failures) {}

  /** One kind of request. Its slices are guarded by the enclosing object. */
  private final class Operation {
    final String name;
    final Map<String, Timer> timers = new ConcurrentHashMap<>();
    final Recorder micros = new Recorder(MAX_MICROS, DIGITS);
    final Map<String, Long> failures = new ConcurrentHashMap<>();
    final ArrayDeque<Slice> slices = new ArrayDeque<>();

    Operation(Request.BodyCase kind) {
      this.name = RequestText.operation(kind);
    }

    Timer register(String result) {
      return Timer.builder("quorate.store.request.duration")
          .description("time from the arrival of a request at its store to the response")
          .tags("operation", name, "result", result)
          .serviceLevelObjectives(BUCKETS)
          .register(registry);
    }
  }

  private final MeterRegistry registry;
  private final Map<WriteDelay, Timer> delays = new EnumMap<>(WriteDelay.class);
  private final Map<Request.BodyCase, Operation> operations = new ConcurrentHashMap<>();

  /** The starts of the slices, and the end of the last one. */
  @GuardedBy("this")
  private final ArrayDeque<Long> boundaries = new ArrayDeque<>();

  @GuardedBy("this")
  private RecentRequests summary = RecentRequests.getDefaultInstance();

  RequestMetrics(MeterRegistry registry, long nowNanos) {
    this.registry = registry;
    for (WriteDelay cause : WriteDelay.values()) {
      delays.put(
          cause,
          Timer.builder("quorate.store.write.delay")
              .description("time for which regions have held writes back, by cause")
              .tag("cause", cause.label())
              .register(registry));
    }
    boundaries.add(nowNanos);
  }

  void record(Request.BodyCase kind, String result, long nanos) {
    Operation operation = operations.get(kind);
    if (operation == null) {
      operation = operations.computeIfAbsent(kind, Operation::new);
    }
    Timer timer = operation.timers.get(result);
    if (timer == null) {
      timer = operation.timers.computeIfAbsent(result, operation::register);
    }
    timer.record(nanos, TimeUnit.NANOSECONDS);
    operation.micros.recordValue(Math.min(MAX_MICROS, Math.max(0, nanos / 1_000)));
    if (!result.equals(RequestText.OK)) {
      operation.failures.merge(result, 1L, Long::sum);
    }
  }

  /**
   * Returns the summary of the last minute. It changes every few seconds, if this method is called
   * as often.
   */
  synchronized RecentRequests recent(long nowNanos) {
    if (nowNanos - boundaries.getLast() < SLICE_NANOS) {
      return summary;
    }
    boundaries.addLast(nowNanos);
    if (boundaries.size() > SLICES + 1) {
      boundaries.removeFirst();
    }
    summary = RecentRequests.newBuilder()
        .setWindowMs(TimeUnit.NANOSECONDS.toMillis(nowNanos - boundaries.getFirst()))
        .addAllOperations(operations.values().stream()
            .map(RequestMetrics::endSlice)
            .filter(stats -> stats.getCount() > 0)
            .sorted(Comparator.comparing(OperationStats::getOperation))
            .toList())
        .build();
    return summary;
  }

  private static OperationStats endSlice(Operation operation) {
    Map<String, Long> failures = new HashMap<>();
    for (String result : List.copyOf(operation.failures.keySet())) {
      failures.put(result, Objects.requireNonNull(operation.failures.remove(result)));
    }
    operation.slices.addLast(new Slice(operation.micros.getIntervalHistogram(), failures));
    if (operation.slices.size() > SLICES) {
      operation.slices.removeFirst();
    }
    Histogram all = new Histogram(MAX_MICROS, DIGITS);
    Map<String, Long> allFailures = new TreeMap<>();
    for (Slice slice : operation.slices) {
      all.add(slice.micros());
      slice.failures().forEach((result, count) -> allFailures.merge(result, count, Long::sum));
    }
    return OperationStats.newBuilder()
        .setOperation(operation.name)
        .setCount(all.getTotalCount())
        .putAllFailures(allFailures)
        .setP50Micros(all.getValueAtPercentile(50))
        .setP99Micros(all.getValueAtPercentile(99))
        .setMaxMicros(all.getMaxValue())
        .build();
  }

  void recordDelay(WriteDelay cause, long nanos) {
    Objects.requireNonNull(delays.get(cause)).record(nanos, TimeUnit.NANOSECONDS);
  }
}
