package io.quorate.store.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.SlowRequest;
import io.quorate.region.serve.call.StageTimes;
import io.quorate.region.serve.call.StageTimes.Stage;
import io.quorate.store.RequestLogConfig;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs requests that took long, with the time of each stage, at most ten in a second. Thread-safe.
 */
final class SlowLog {
  private static final Logger LOG = LoggerFactory.getLogger("io.quorate.slow");
  private static final int LINES_PER_SECOND = 10;
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private static final int KEPT = 10;

  private record Kept(SlowRequest request, long endedNanos) {}

  @GuardedBy("this")
  private final ArrayDeque<Kept> newest = new ArrayDeque<>();

  private final long threshold;
  private final LongSupplier clock;
  private final Consumer<String> log;

  @GuardedBy("this")
  private long windowBegan;

  @GuardedBy("this")
  private int lines;

  @GuardedBy("this")
  private long suppressed;

  /**
   * Logs nothing yet.
   *
   * @param threshold zero: never logs anything
   * @param clock the regions' clock, nanoseconds
   */
  SlowLog(Duration threshold, LongSupplier clock, Consumer<String> log) {
    this.threshold = threshold.toNanos();
    this.clock = clock;
    this.log = log;
    this.windowBegan = clock.getAsLong() - SECOND;
  }

  /** A log with a name of its own, so that a logging configuration can send it to another file. */
  static SlowLog of(RequestLogConfig config) {
    return new SlowLog(config.slow(), System::nanoTime, LOG::warn);
  }

  /** Begins to time a request that has just arrived. */
  StageTimes begin() {
    return new StageTimes(clock.getAsLong());
  }

  /** The request was answered. */
  void end(Request request, StageTimes times, Response response) {
    long now = clock.getAsLong();
    if (threshold == 0 || times.totalNanos(now) < threshold) {
      return;
    }
    long unseen = admit(now);
    if (unseen < 0) {
      return;
    }
    keep(request, times, response, now);
    StringBuilder line = new StringBuilder("slow request: ")
        .append(RequestText.of(request))
        .append(" result=")
        .append(RequestText.result(response))
        .append(" total_ms=")
        .append(millis(times.totalNanos(now)));
    for (Stage stage : Stage.values()) {
      if (times.nanos(stage) > 0) {
        line.append(' ')
            .append(stage.name().toLowerCase(Locale.ROOT))
            .append("_ms=")
            .append(millis(times.nanos(stage)));
      }
    }
    line.append(" execution_ms=").append(millis(times.lastNanos(now)));
    times
        .delays(now)
        .forEach((cause, nanos) ->
            line.append(" delayed_by_").append(cause.label()).append("_ms=").append(millis(nanos)));
    if (unseen > 0) {
      line.append(" suppressed=").append(unseen);
    }
    log.accept(line.toString());
  }

  private synchronized void keep(Request request, StageTimes times, Response response, long now) {
    Stage longest =
        Collections.max(List.of(Stage.values()), Comparator.comparingLong(times::nanos));
    SlowRequest slow = SlowRequest.newBuilder()
        .setOperation(RequestText.operation(request.getBodyCase()))
        .setRegionId(request.getRegionId())
        .setResult(RequestText.result(response))
        .setTotalMs(millis(times.totalNanos(now)))
        .setLongestStage(
            times.nanos(longest) > times.lastNanos(now)
                ? longest.name().toLowerCase(Locale.ROOT)
                : "execution")
        .build();
    newest.addFirst(new Kept(slow, now));
    if (newest.size() > KEPT) {
      newest.removeLast();
    }
  }

  /** Returns the last slow requests without their keys, the newest first. */
  synchronized List<SlowRequest> newest() {
    long now = clock.getAsLong();
    return newest.stream()
        .map(kept ->
            kept.request().toBuilder().setAgeMs(millis(now - kept.endedNanos())).build())
        .toList();
  }

  /** How many lines were left out since the last one; -1 if this one is, too. */
  private synchronized long admit(long now) {
    if (now - windowBegan >= SECOND) {
      windowBegan = now;
      lines = 0;
    }
    if (lines == LINES_PER_SECOND) {
      suppressed++;
      return -1;
    }
    lines++;
    long unseen = suppressed;
    suppressed = 0;
    return unseen;
  }

  private static long millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }
}
