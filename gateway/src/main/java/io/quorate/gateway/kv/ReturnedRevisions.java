package io.quorate.gateway.kv;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the revisions that an endpoint has returned by writes and linearizable reads, and for
 * the newest responses their keys. Thread-safe. A query sees every record that was complete before
 * it began.
 */
final class ReturnedRevisions {
  /** A longer key is remembered as all keys with its prefix. */
  private static final int KEY_BYTES_MAX = 128;

  private final AtomicReferenceArray<@Nullable Change> changes;
  private final AtomicLong count = new AtomicLong();
  private final AtomicLong newest = new AtomicLong();

  /** The newest change whose keys are no longer known. */
  private final AtomicLong forgotten = new AtomicLong();

  private record Change(KeyRange keys, long revision) {}

  /** @param capacity number of responses whose keys are remembered */
  ReturnedRevisions(int capacity) {
    this.changes = new AtomicReferenceArray<>(capacity);
  }

  /** Records the revision in the header of a response. */
  void returned(long revision) {
    raise(newest, revision);
  }

  /** Records that a response shows a change of some of the keys at this revision. */
  void changed(KeyRange keys, long revision) {
    returned(revision);
    Change change = new Change(shortened(keys), revision);
    int slot = (int) (count.getAndIncrement() % changes.length());
    Change old;
    do {
      old = changes.get(slot);
      // Before the slot changes, so that a query finds the old change in one of the two places.
      raise(forgotten, old == null ? 0 : old.revision());
    } while (!changes.compareAndSet(slot, old, change));
  }

  long newest() {
    return newest.get();
  }

  /** Returns whether a response may have shown a change of the keys after the revision. */
  boolean hasChangeAfter(KeyRange keys, long revision) {
    for (int slot = 0; slot < changes.length(); slot++) {
      Change change = changes.get(slot);
      if (change != null && change.revision() > revision && change.keys().overlaps(keys)) {
        return true;
      }
    }
    return forgotten.get() > revision;
  }

  private static void raise(AtomicLong mark, long revision) {
    if (revision > mark.get()) {
      mark.accumulateAndGet(revision, Math::max);
    }
  }

  private static KeyRange shortened(KeyRange keys) {
    Bytes start = keys.start();
    Bytes end = keys.end();
    if (start.length() <= KEY_BYTES_MAX && end.length() <= KEY_BYTES_MAX) {
      return keys;
    }
    return new KeyRange(
        start.slice(0, Math.min(start.length(), KEY_BYTES_MAX)),
        end.length() <= KEY_BYTES_MAX
            ? end
            : KeyRange.prefix(end.slice(0, KEY_BYTES_MAX)).end());
  }
}
