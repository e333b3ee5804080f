package io.quorate.cli.datamove;

import io.micrometer.core.instrument.Gauge;
import io.quorate.cli.server.MetricsOptions;
import io.quorate.cli.server.Observed;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.health.HealthProbe;
import io.quorate.health.ProcessHealth;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Prints the progress of a mirror or an archive, and serves its lag as a metric and as the health
 * of the process. An unknown lag is infinite and unhealthy. Thread-safe.
 */
final class FeedLag implements ProgressListener {
  /**
   * A lag that was not reported for this long is unknown: the thread that measures it is waiting.
   */
  private static final long VALID_NANOS = Duration.ofSeconds(15).toNanos();

  private final Consumer<String> lines;
  private volatile Lag lag = Lag.unknown("the feed is starting");

  /** @param problem why the number of revisions is unknown; empty if it is known */
  private record Lag(double revisions, String problem, long sinceNanos) {
    static Lag unknown(String problem) {
      return new Lag(Double.POSITIVE_INFINITY, problem, 0);
    }
  }

  FeedLag(Consumer<String> lines) {
    this.lines = lines;
  }

  @Override
  public void onLine(String line) {
    lines.accept(line);
  }

  @Override
  public void onFollowing(long revision, long behind) {
    lag = new Lag((double) behind, "", System.nanoTime());
  }

  @Override
  public void onLagUnknown(String reason) {
    lag = Lag.unknown(reason);
  }

  private Lag current() {
    Lag last = lag;
    return last.problem().isEmpty() && System.nanoTime() - last.sinceNanos() > VALID_NANOS
        ? Lag.unknown("the source does not respond")
        : last;
  }

  /** Serves {@code quorate_KIND_behind_revisions} and the health pages, if the option asks so. */
  Observed<AutoCloseable> serve(MetricsOptions metrics, String kind) {
    return metrics.start(
        registry -> {
          Gauge.builder("quorate." + kind + ".behind", () -> current().revisions())
              .baseUnit("revisions")
              .description("revisions of the source that are not copied yet; infinite if unknown")
              .register(registry);
          return () -> {};
        },
        node -> new CompletableFuture<>(),
        // The process stays alive for its probes: a restart would not shorten the lag.
        node -> HealthProbe.of(() ->
            ProcessHealth.GOOD.with(ProcessHealth.Condition.STARTING, current().problem())));
  }
}
