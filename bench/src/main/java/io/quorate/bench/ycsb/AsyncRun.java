package io.quorate.bench.ycsb;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import io.quorate.concurrent.TaskScheduler;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Runs YCSB's operations without a thread for each, and records them by kind. The latency of an
 * operation counts from its planned start, so a stall shows in all operations that it has delayed.
 * Used once.
 */
final class AsyncRun {
  private static final Duration SAMPLE_PAUSE = Duration.ofSeconds(1);

  /** An operation that has started, with YCSB's name for its kind. */
  record Operation(String kind, CompletableFuture<?> response) {}

  private record Tally(Recorder micros, AtomicLong succeeded, AtomicLong failed) {}

  private final long rate;
  private final int maxInFlight;
  private final Map<String, Tally> tallies = new ConcurrentSkipListMap<>();
  private final Timeline timeline;
  private long start;
  private long sampled;

  /**
   * @param rate operations per second; 0 starts each as soon as fewer than the maximum are in
   *     progress
   * @param maxInFlight maximum number of operations in progress
   */
  AsyncRun(long rate, int maxInFlight, Timeline timeline) {
    this.timeline = timeline;
    this.rate = rate;
    this.maxInFlight = maxInFlight;
  }

  /**
   * Runs until one of the limits is reached, and waits for the last responses.
   *
   * @param count maximum number of operations; 0 for no limit
   * @param seconds maximum duration; 0 for no limit
   * @return the measurements in YCSB's text format
   */
  String run(Supplier<Operation> operations, long count, long seconds) throws InterruptedException {
    Schedule schedule = (rate == 0 ? Schedule.UNPACED : Schedule.atRate((double) rate))
        .limit(count == 0 ? Long.MAX_VALUE : count);
    LoadGenerator load = new LoadGenerator(maxInFlight);
    start = System.nanoTime();
    sampled = start;
    try (TaskScheduler sampler = new TaskScheduler("timeline")) {
      sampler.task("sample of the timeline", this::sample).every(SAMPLE_PAUSE);
      load.send(
          seconds == 0 ? schedule : schedule.limit(Duration.ofSeconds(seconds)), (number, due) -> {
            Operation operation = operations.get();
            return operation
                .response()
                .whenComplete((response, failure) ->
                    record(operation.kind(), System.nanoTime() - due, failure));
          });
      load.drain();
    }
    sample();
    return export();
  }

  private void sample() {
    long now = System.nanoTime();
    tallies.forEach((kind, tally) -> timeline.add(
        kind, (sampled - start) / 1e9, (now - start) / 1e9, tally.micros().getIntervalHistogram()));
    sampled = now;
  }

  private void record(String kind, long nanos, @Nullable Throwable failure) {
    Tally tally = tallies.computeIfAbsent(
        kind, first -> new Tally(new Recorder(3), new AtomicLong(), new AtomicLong()));
    tally.micros().recordValue(nanos / 1000);
    (failure == null ? tally.succeeded() : tally.failed()).incrementAndGet();
  }

  private String export() {
    StringBuilder text = new StringBuilder(timeline.export(/* withParts= */ false));
    tallies.forEach((kind, tally) -> {
      text.append(YcsbText.line(kind, "Return=OK", tally.succeeded()));
      if (tally.failed().get() > 0) {
        text.append(YcsbText.line(kind, "Return=ERROR", tally.failed()));
      }
    });
    return text.toString();
  }
}
