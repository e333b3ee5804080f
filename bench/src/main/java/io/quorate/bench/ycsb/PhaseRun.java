package io.quorate.bench.ycsb;

import io.quorate.bench.generator.Schedule;
import io.quorate.concurrent.TaskScheduler;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs the warm-up and the measurement of a phase, and samples both into a timeline. Used once. */
final class PhaseRun {
  private static final DateTimeFormatter YCSB_TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss:SSS", Locale.ROOT);

  private final Phase phase;
  private final RunControl control;
  private final Timeline timeline;
  private final OperationCounts counts;
  private final Consumer<String> progress;
  private long start;
  private long sampled;
  private long done;
  private long reported;
  private long successesToReport;

  /** @param progress receives a line for each status interval */
  PhaseRun(
      Phase phase,
      RunControl control,
      Timeline timeline,
      OperationCounts counts,
      Consumer<String> progress) {
    this.phase = phase;
    this.control = control;
    this.timeline = timeline;
    this.counts = counts;
    this.progress = progress;
  }

  /** @param rate operations per second; 0 for no limit */
  void run(Driver driver, long rate) throws InterruptedException {
    Schedule paced = rate == 0 ? Schedule.UNPACED : Schedule.atRate((double) rate);
    timeline.start(System.currentTimeMillis());
    start = System.nanoTime();
    sampled = start;
    reported = start;
    try (TaskScheduler sampler = new TaskScheduler("timeline")) {
      sampler.task("sample of the timeline", () -> report(driver)).every(Duration.ofSeconds(1));
      if (phase.warmupSeconds() > 0) {
        driver.run(
            until(control::isSteady, paced.limit(Duration.ofSeconds(phase.warmupSeconds()))));
        if (control.isStopped()) {
          return;
        }
        endWarmup();
      }
      Schedule measured =
          paced.limit(phase.operations() == 0 ? Long.MAX_VALUE : phase.operations());
      driver.run(until(
          () -> false,
          phase.seconds() == 0 ? measured : measured.limit(Duration.ofSeconds(phase.seconds()))));
      sample();
    }
  }

  private Schedule until(BooleanSupplier end, Schedule schedule) {
    return (number, now) ->
        control.isStopped() || end.getAsBoolean() ? Schedule.END : schedule.due(number, now);
  }

  private synchronized void endWarmup() {
    sample();
    timeline.endWarmup((sampled - start) / 1e9);
    control.endWarmup();
    done = 0;
  }

  private synchronized void sample() {
    long now = System.nanoTime();
    counts.takeInterval().forEach((kind, micros) -> {
      timeline.add(kind, (sampled - start) / 1e9, (now - start) / 1e9, micros);
      long successes = timeline.weight(kind) * micros.getTotalCount();
      successesToReport += successes;
      done += Timeline.isFailure(kind) ? micros.getTotalCount() : successes;
    });
    sampled = now;
  }

  private synchronized void report(Driver driver) {
    sample();
    long second = Math.round((sampled - start) / 1e9);
    long rate = Math.max(0, Math.round(successesToReport * 1e9 / Math.max(1, sampled - reported)));
    reported = sampled;
    successesToReport = 0;
    control.addRate(rate);
    Optional<String> status = driver.status(second);
    if (phase.showsProgressAt(second)) {
      progress.accept(status
          .map(summary -> LocalDateTime.now(ZoneId.systemDefault()).format(YCSB_TIME) + " " + second
              + " sec: " + done + " operations; " + rate + " current ops/sec; " + summary)
          .orElseGet(() -> second + " s: "
              + (control.isMeasuring()
                  ? phase.progress(second - timeline.warmupSeconds(), done, rate)
                  : done + " operations, " + rate + " per second, warming up")));
    }
  }
}
