package io.quorate.datamove.model;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/** Collects the events of a watch of all keys. Thread-safe. */
final class ChangeLog implements WatchListener, AutoCloseable {
  private final NavigableMap<Long, Map<Bytes, KeyValue>> changes = new ConcurrentSkipListMap<>();
  private final CompletableFuture<Throwable> end = new CompletableFuture<>();
  private final Watch watch;
  private volatile long revision;

  ChangeLog(QuorateClient client, WatchOptions options) {
    this.watch =
        client.watch(Requests.ALL, options.withProgressEvery(Duration.ofMillis(200)), this);
  }

  static KeyValue version(WatchEvent event) {
    return event.type() == WatchEvent.Type.DELETE
        ? Keyspace.deletion(event.key(), event.revision())
        : event.kv();
  }

  @Override
  public void onUpdate(WatchUpdate update) {
    long last = revision;
    for (WatchEvent event : update.events()) {
      boolean repeated = changes
              .computeIfAbsent(event.revision(), each -> new ConcurrentSkipListMap<>())
              .put(event.key(), version(event))
          != null;
      if (repeated || event.revision() <= revision || event.revision() < last) {
        end.complete(new AssertionError(event + " is repeated or follows revision " + last));
      }
      last = event.revision();
    }
    revision = update.revision();
  }

  @Override
  public void onEnd(Throwable cause) {
    end.complete(cause);
  }

  /** Returns the revision up to which all changes have arrived. */
  long revision() {
    return revision;
  }

  boolean hasEnded() {
    return end.isDone();
  }

  /** Waits for the changes up to a revision, and returns them. */
  NavigableMap<Long, Map<Bytes, KeyValue>> upTo(long last) {
    Run.eventually("watch reaches revision " + last).until(() -> revision >= last || hasEnded());
    if (hasEnded()) {
      throw new AssertionError("the watch has ended: " + end.join(), end.join());
    }
    return new TreeMap<>(changes.headMap(last, true));
  }

  List<KeyValue> between(long first, long last) {
    return upTo(last).tailMap(first).values().stream()
        .flatMap(versions -> versions.values().stream())
        .toList();
  }

  @Override
  public void close() {
    watch.close();
  }
}
