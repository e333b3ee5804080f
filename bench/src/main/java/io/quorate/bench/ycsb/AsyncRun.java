package io.quorate.bench.ycsb;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import java.time.Duration;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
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

  private static final String FAILED = "-FAILED";

  private final Phase phase;
  private final Timeline timeline;
  private final RunControl control;
  private final Consumer<String> progress;
  private final Map<String, Recorder> latencies = new ConcurrentSkipListMap<>();
  private final AtomicBoolean missedARecord = new AtomicBoolean();
  private long start;
  private long sampled;
  private long sampledCount;

  /** @param progress receives a line for each status interval, and warnings */
  AsyncRun(Phase phase, Timeline timeline, RunControl control, Consumer<String> progress) {
    this.control = control;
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
   */
  void run(Supplier<Operation> operations, long rate, int maxInFlight) throws InterruptedException {
    Schedule planned = (rate == 0 ? Schedule.UNPACED : Schedule.atRate((double) rate))
        .limit(phase.operations() == 0 ? Long.MAX_VALUE : phase.operations());
    Schedule schedule =
        (number, now) -> control.isStopped() ? Schedule.END : planned.due(number, now);
    LoadGenerator load = new LoadGenerator(maxInFlight);
    timeline.start();
    start = System.nanoTime();
    sampled = start;
    try (TaskScheduler sampler = new TaskScheduler("timeline")) {
      sampler.task("sample of the timeline", this::sample).every(Duration.ofSeconds(1));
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
  }

  private void sample() {
    long now = System.nanoTime();
    long count = 0;
    long successes = 0;
    for (Map.Entry<String, Recorder> kind : latencies.entrySet()) {
      Histogram micros = kind.getValue().getIntervalHistogram();
      timeline.add(kind.getKey(), (sampled - start) / 1e9, (now - start) / 1e9, micros);
      count += micros.getTotalCount();
      successes += kind.getKey().endsWith(FAILED) ? 0 : micros.getTotalCount();
    }
    long second = Math.round((now - start) / 1e9);
    long rate = Math.round(successes * 1e9 / Math.max(1, now - sampled));
    sampled = now;
    sampledCount += count;
    control.addRate(second, rate);
    if (phase.showsProgressAt(second)) {
      progress.accept(phase.progress(second, sampledCount, rate));
    }
  }

  private void record(String kind, long nanos, @Nullable Throwable failure) {
    if (failure != null
        && Futures.cause(failure) instanceof NoSuchElementException
        && !missedARecord.getAndSet(true)) {
      progress.accept("quorate: warning: " + Records.MISSING);
    }
    latencies
        .computeIfAbsent(failure == null ? kind : kind + FAILED, first -> new Recorder(3))
        .recordValue(nanos / 1000);
  }
}
