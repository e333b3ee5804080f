package io.quorate.bench.ycsb;

import io.quorate.concurrent.Futures;
import java.util.HashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import site.ycsb.Status;

/**
 * Collects the latencies and the results of a phase's operations, and reports why they fail.
 * Thread-safe.
 */
final class OperationCounts {
  private static final int REASONS_MAX = 10;

  private final Consumer<String> warnings;
  private final Map<String, Recorder> latencies = new ConcurrentHashMap<>();

  /** By kind of operation, and by the name of YCSB's status. */
  private final Map<String, Map<String, LongAdder>> results = new ConcurrentHashMap<>();

  private final Set<String> reasons = ConcurrentHashMap.newKeySet();

  OperationCounts(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  void addLatency(String kind, long micros) {
    latencies.computeIfAbsent(kind, _ -> new Recorder(3)).recordValue(Math.max(0, micros));
  }

  void addResult(String kind, Status status) {
    results
        .computeIfAbsent(kind, _ -> new ConcurrentSkipListMap<>())
        .computeIfAbsent(status.getName(), _ -> new LongAdder())
        .increment();
  }

  /** Reports the cause of a failed operation, unless a like one has been reported. */
  void explain(Throwable failure) {
    explain(
        switch (Futures.cause(failure)) {
          case NoSuchElementException _ -> Records.MISSING;
          case OutOfMemoryError _ ->
            "the client is out of memory: use fewer threads or shorter scans, or raise -Xmx in QUORATE_JAVA_OPTS";
          case Throwable cause ->
            "an operation failed: " + (cause.getMessage() == null ? cause : cause.getMessage());
        });
  }

  void explain(String reason) {
    // Messages of one cause differ in their keys, regions and times.
    if (reasons.size() < REASONS_MAX && reasons.add(reason.replaceAll("\\d+", ""))) {
      warnings.accept("quorate: warning: " + reason);
    }
  }

  /** Returns the latencies since the last call, in microseconds, by kind. */
  Map<String, Histogram> takeInterval() {
    Map<String, Histogram> interval = new HashMap<>();
    latencies.forEach((kind, recorder) -> interval.put(kind, recorder.getIntervalHistogram()));
    return interval;
  }

  /** Returns the number of successful operations of a kind, with those of the warm-up. */
  long successes(String kind) {
    LongAdder count = results.getOrDefault(kind, Map.of()).get(Status.OK.getName());
    return count == null ? 0 : count.sum();
  }

  boolean hasFailure() {
    return !reasons.isEmpty()
        || results.values().stream()
            .flatMap(byStatus -> byStatus.keySet().stream())
            .anyMatch(name ->
                !name.equals(Status.OK.getName()) && !name.equals(Status.BATCHED_OK.getName()));
  }

  /** Returns the counts of results, with those of the warm-up, in YCSB's text format. */
  String results() {
    StringBuilder text = new StringBuilder();
    new TreeMap<>(results)
        .forEach((kind, byStatus) -> byStatus.forEach(
            (status, count) -> text.append(YcsbText.line(kind, "Return=" + status, count.sum()))));
    return text.toString();
  }
}
