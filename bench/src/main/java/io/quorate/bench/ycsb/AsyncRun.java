package io.quorate.bench.ycsb;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import io.quorate.concurrent.TaskScheduler;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Runs a phase without a thread for each operation, and records the operations by kind. The latency
 * of an operation counts from its planned start, so a stall shows in all operations that it has
 * delayed. Used once.
 */
final class AsyncRun {
  /** An operation that has started, with YCSB's name for its kind. */
  record Operation(String kind, CompletableFuture<?> response) {}

  private record Tally(Recorder micros, AtomicLong count) {}

  private static final String FAILED = "-FAILED";

  private final Phase phase;
  private final Timeline timeline;
  private final Consumer<String> progress;
  private final Map<String, Tally> tallies = new ConcurrentSkipListMap<>();
  private long start;
  private long sampled;
  private long sampledCount;

  /** @param progress receives a line for each interval of the timeline */
  AsyncRun(Phase phase, Timeline timeline, Consumer<String> progress) {
    this.phase = phase;
    this.timeline = timeline;
    this.progress = progress;
  }

  /**
   * Runs until a limit of the phase is reached, and waits for the last responses.
   *
   * @param rate operations per second; 0 starts each as soon as fewer than the maximum are in
   *     progress
   * @param maxInFlight maximum number of operations in progress
   * @return the counts of successes and failures in YCSB's text format
   */
  String run(Supplier<Operation> operations, long rate, int maxInFlight)
      throws InterruptedException {
    Schedule schedule = (rate == 0 ? Schedule.UNPACED : Schedule.atRate((double) rate))
        .limit(phase.operations() == 0 ? Long.MAX_VALUE : phase.operations());
    LoadGenerator load = new LoadGenerator(maxInFlight);
    timeline.start();
    start = System.nanoTime();
    sampled = start;
    try (TaskScheduler sampler = new TaskScheduler("timeline")) {
      sampler
          .task("sample of the timeline", this::sample)
          .every(Duration.ofSeconds(phase.settings().number("status.interval", 1)));
      load.send(
          phase.seconds() == 0 ? schedule : schedule.limit(Duration.ofSeconds(phase.seconds())),
          (number, due) -> {
            Operation operation = operations.get();
            return operation
                .response()
                .whenComplete((response, failure) ->
                    record(operation.kind(), System.nanoTime() - due, failure));
          });
      load.drain();
    }
    sample();
    StringBuilder results = new StringBuilder();
    tallies.forEach((kind, tally) -> results.append(YcsbText.line(
        kind.replace(FAILED, ""),
        kind.endsWith(FAILED) ? "Return=ERROR" : "Return=OK",
        tally.count())));
    return results.toString();
  }

  private void sample() {
    long now = System.nanoTime();
    tallies.forEach((kind, tally) -> timeline.add(
        kind, (sampled - start) / 1e9, (now - start) / 1e9, tally.micros().getIntervalHistogram()));
    long count =
        tallies.values().stream().mapToLong(tally -> tally.count().get()).sum();
    progress.accept(phase.progress(
        Math.round((now - start) / 1e9),
        count,
        Math.round((count - sampledCount) * 1e9 / Math.max(1, now - sampled))));
    sampled = now;
    sampledCount = count;
  }

  private void record(String kind, long nanos, @Nullable Throwable failure) {
    Tally tally = tallies.computeIfAbsent(
        failure == null ? kind : kind + FAILED,
        first -> new Tally(new Recorder(3), new AtomicLong()));
    tally.micros().recordValue(nanos / 1000);
    tally.count().incrementAndGet();
  }
}
