package io.quorate.datamove.mirror;

import io.quorate.datamove.transfer.ProgressListener;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Joins the lags of the feeds of several namespaces. Thread-safe. */
final class WorstLag {
  private final Map<String, Feed> feeds = new ConcurrentHashMap<>();

  /** @param problem why the lag is unknown; empty if it is known */
  private record Lag(long revision, long behind, String problem) {
    static Lag unknown(String problem) {
      return new Lag(0, 0, problem);
    }
  }

  /**
   * Returns the listener of a feed, which passes its lines on. It must be closed when the feed
   * ends.
   */
  Feed open(String namespace, ProgressListener lines) {
    Feed feed = new Feed(namespace, lines);
    feeds.put(namespace, feed);
    return feed;
  }

  /**
   * Reports the greatest lag. It is unknown unless each of the namespaces has a feed that knows its
   * own.
   */
  void report(List<String> namespaces, ProgressListener listener) {
    long revision = Long.MAX_VALUE;
    long behind = 0;
    for (String namespace : namespaces) {
      Feed feed = feeds.get(namespace);
      Lag lag = feed == null ? Lag.unknown("it is not copied") : feed.lag;
      if (!lag.problem().isEmpty()) {
        listener.onLagUnknown(namespace + ": " + lag.problem());
        return;
      }
      revision = Math.min(revision, lag.revision());
      behind = Math.max(behind, lag.behind());
    }
    if (namespaces.isEmpty()) {
      listener.onLagUnknown("no namespace is copied");
    } else {
      listener.onFollowing(revision, behind);
    }
  }

  /** Keeps the lag of one feed. */
  final class Feed implements ProgressListener, AutoCloseable {
    private final String namespace;
    private final ProgressListener lines;
    private volatile Lag lag = Lag.unknown("the feed is starting");

    private Feed(String namespace, ProgressListener lines) {
      this.namespace = namespace;
      this.lines = lines;
    }

    @Override
    public void onLine(String line) {
      lines.onLine(line);
    }

    @Override
    public void onFollowing(long revision, long behind) {
      lag = new Lag(revision, behind, "");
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
