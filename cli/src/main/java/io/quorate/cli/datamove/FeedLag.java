package io.quorate.cli.datamove;

import io.micrometer.core.instrument.Gauge;
import io.quorate.cli.server.MetricsOptions;
import io.quorate.cli.server.Observed;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.health.HealthProbe;
import io.quorate.health.ProcessHealth;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Serves the lag of a process's feeds, one for each namespace, as a metric and as its health. An
 * unknown lag is infinite and unhealthy. Thread-safe.
 */
final class FeedLag {
  private static final Lag NOT_RUNNING = Lag.unknown("the feed does not run");

  private final Map<String, Feed> feeds = new ConcurrentHashMap<>();
  private volatile List<String> expected = List.of();

  /** @param problem why the number of revisions is unknown; empty if it is known */
  record Lag(double revisions, String problem) {
    static Lag unknown(String problem) {
      return new Lag(Double.POSITIVE_INFINITY, problem);
    }
  }

  /** Sets the namespaces that must have a feed. One that has failed or not started has no lag. */
  void expect(Collection<String> namespaces) {
    expected = List.copyOf(namespaces);
  }

  /**
   * Returns the listener of a feed, which must be closed when the feed ends.
   *
   * @param namespace may be empty if the process has only one feed
   */
  Feed open(String namespace, Consumer<String> lines) {
    Feed feed = new Feed(namespace, lines);
    feeds.put(namespace, feed);
    return feed;
  }

  /** Returns the greatest lag. */
  Lag worst() {
    return Stream.concat(expected.stream(), feeds.keySet().stream())
        .map(this::of)
        .reduce((one, other) -> other.revisions() > one.revisions() ? other : one)
        .orElse(NOT_RUNNING);
  }

  private Lag of(String namespace) {
    Feed feed = feeds.get(namespace);
    Lag lag = feed == null ? NOT_RUNNING : feed.lag;
    return namespace.isEmpty() || lag.problem().isEmpty()
        ? lag
        : Lag.unknown(namespace + ": " + lag.problem());
  }

  /** Serves {@code quorate_KIND_behind_revisions} and the health pages, if the option asks so. */
  Observed<AutoCloseable> serve(MetricsOptions metrics, String kind) {
    return metrics.start(
        registry -> {
          Gauge.builder("quorate." + kind + ".behind", () -> worst().revisions())
              .baseUnit("revisions")
              .description("revisions of the source that are not copied yet; infinite if unknown")
              .register(registry);
          return () -> {};
        },
        node -> new CompletableFuture<>(),
        // The process stays alive for its probes: a restart would not shorten the lag.
        node -> HealthProbe.of(() ->
            ProcessHealth.GOOD.with(ProcessHealth.Condition.STARTING, worst().problem())));
  }

  /** Prints the progress of one feed, and keeps its lag. */
  final class Feed implements ProgressListener, AutoCloseable {
    private final String namespace;
    private final Consumer<String> lines;
    private volatile Lag lag = Lag.unknown("the feed is starting");

    private Feed(String namespace, Consumer<String> lines) {
      this.namespace = namespace;
      this.lines = lines;
    }

    @Override
    public void onLine(String line) {
      lines.accept(line);
    }

    @Override
    public void onFollowing(long revision, long behind) {
      lag = new Lag((double) behind, "");
    }

    @Override
    public void onLagUnknown(String reason) {
      lag = Lag.unknown(reason);
    }

    @Override
    public void close() {
      feeds.remove(namespace, this);
    }
  }
}
