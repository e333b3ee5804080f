package io.quorate.soak.watch;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.soak.watch.WatchedRecord.Received;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Compares the events of watchers with the stored history. For each key, it starts at the newest
 * state and goes back to the oldest event. The read at the revision before an event must match the
 * previous event. Single use. Blocks the caller's thread.
 */
final class WatchHistoryCheck {
  private static final int MAX_VIOLATIONS = 20;

  private final QuorateClient client;
  private final List<String> violations = new ArrayList<>();
  private long reads;

  WatchHistoryCheck(QuorateClient client) {
    this.client = client;
  }

  /**
   * Checks the events of one watcher against reads.
   *
   * @param all events of a watcher of all keys from the start revision to at least the end revision
   */
  void againstReads(List<Received> all, long start, long end) {
    Map<Bytes, List<Received>> byKey = new HashMap<>();
    for (Received one : all) {
      if (one.revision() <= end) {
        byKey.computeIfAbsent(one.key(), key -> new ArrayList<>()).add(one);
      }
    }
    List<CompletableFuture<Void>> scans = new ArrayList<>();
    byKey.forEach(
        (key, received) -> scans.add(scan(key, received, received.size() - 1, start, end)));
    scans.forEach(CompletableFuture::join);
  }

  /**
   * Compares the key at the revision with the event at this index, and then continues with the
   * previous event.
   */
  private CompletableFuture<Void> scan(
      Bytes key, List<Received> received, int place, long start, long at) {
    return state(key, at).thenCompose(state -> {
      if (place < 0) {
        // The state must be older than the start of the watch.
        if (state.isPresent() && state.get().modRevision() >= start) {
          violated(
              key + " was written at " + state.get().modRevision() + ", but no event was received");
        }
        return CompletableFuture.completedFuture(null);
      }
      Received event = received.get(place);
      boolean fits = event.delete()
          ? state.isEmpty()
          : state.isPresent()
              && state.get().modRevision() == event.revision()
              && state.get().version() == event.version()
              && state.get().value().hashCode() == event.value();
      if (!fits) {
        violated(key + " is " + state + " at " + at + ", but the last event is " + event);
        return CompletableFuture.completedFuture(null);
      }
      return event.revision() <= start
          ? CompletableFuture.completedFuture(null)
          : scan(key, received, place - 1, start, event.revision() - 1);
    });
  }

  private CompletableFuture<Optional<KeyValue>> state(Bytes key, long at) {
    synchronized (this) {
      reads++;
    }
    return client
        .range(KeyRange.single(key), RangeOptions.DEFAULT.at(at))
        .thenApply(found -> found.kvs().stream().findFirst());
  }

  /**
   * Checks that a watcher received exactly those events of the watcher of all keys that are in its
   * range.
   */
  void alike(List<Received> all, WatchedRecord record, KeyRange range, long start, long end) {
    List<Received> expected = all.stream()
        .filter(
            one -> one.revision() >= start && one.revision() <= end && range.contains(one.key()))
        .toList();
    List<Received> got =
        record.received().stream().filter(one -> one.revision() <= end).toList();
    if (!got.equals(expected)) {
      int same = 0;
      while (same < Math.min(got.size(), expected.size())
          && got.get(same).equals(expected.get(same))) {
        same++;
      }
      violated(record.name() + " received " + got.size() + " events instead of " + expected.size()
          + "; the first difference is "
          + (same < got.size() ? got.get(same) : "missing") + " instead of "
          + (same < expected.size() ? expected.get(same) : "nothing"));
    }
  }

  private synchronized void violated(String what) {
    if (violations.size() < MAX_VIOLATIONS) {
      violations.add("WatchIsHistory: " + what);
    }
  }

  synchronized List<String> violations() {
    return List.copyOf(violations);
  }

  synchronized long reads() {
    return reads;
  }
}
