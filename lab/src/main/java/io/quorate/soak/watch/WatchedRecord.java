package io.quorate.soak.watch;

import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the events of one watcher across all its resumes, and checks their order on arrival.
 * Thread-safe.
 */
final class WatchedRecord {
  /** Maximum number of violations recorded per watcher. */
  private static final int MAX_VIOLATIONS = 10;

  /** Received event. The value is stored as its hash, or 0 for a deletion. */
  record Received(long revision, Bytes key, boolean delete, long version, int value) {}

  private final String name;
  private final List<Received> received = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private long frontier;

  WatchedRecord(String name, long start) {
    this.name = name;
    this.frontier = start - 1;
  }

  synchronized void take(WatchUpdate update) {
    long last = frontier;
    for (WatchEvent event : update.events()) {
      if (event.revision() <= frontier) {
        violated("received revision " + event.revision() + " of " + event.key()
            + " after progress up to " + frontier);
      }
      if (event.revision() < last) {
        violated("received revision " + event.revision() + " after " + last);
      }
      last = Math.max(last, event.revision());
      boolean delete = event.type() == WatchEvent.Type.DELETE;
      received.add(new Received(
          event.revision(),
          event.key(),
          delete,
          event.kv().version(),
          delete ? 0 : event.kv().value().hashCode()));
    }
    if (last > update.revision() || update.revision() < frontier) {
      violated("received progress up to " + update.revision() + " after " + last);
    }
    frontier = Math.max(frontier, update.revision());
  }

  private void violated(String what) {
    if (violations.size() < MAX_VIOLATIONS) {
      violations.add("WatchOrdered: " + name + " " + what);
    }
  }

  synchronized long frontier() {
    return frontier;
  }

  synchronized List<Received> received() {
    return List.copyOf(received);
  }

  synchronized List<String> violations() {
    return List.copyOf(violations);
  }

  String name() {
    return name;
  }
}
