package io.quorate.client.changes;

import io.quorate.client.KeyValue;
import io.quorate.client.watch.WatchEvent;
import java.util.ArrayList;
import java.util.List;

/** Joins consecutive batches of a feed into a larger one. Not thread-safe. */
final class BatchJoiner {
  private final List<KeyValue> copied = new ArrayList<>();
  private final List<WatchEvent> changes = new ArrayList<>();
  private Checkpoint checkpoint;
  private long bytes;

  BatchJoiner(ChangeBatch first) {
    this.checkpoint = first.checkpoint();
    add(first);
  }

  void add(ChangeBatch next) {
    copied.addAll(next.copied());
    changes.addAll(next.changes());
    checkpoint = next.checkpoint();
    next.copied().forEach(kv -> bytes += size(kv));
    for (WatchEvent event : next.changes()) {
      bytes += size(event.kv()) + event.previous().map(BatchJoiner::size).orElse(0L);
    }
  }

  private static long size(KeyValue kv) {
    return (long) kv.key().length() + kv.value().length();
  }

  /**
   * Returns whether the next batch of the feed can be added: changes are never joined to the copy
   * before them.
   */
  boolean hasCapacity(ChangeSinkOptions options) {
    return copied.size() + changes.size() < options.batchKeys()
        && bytes < options.batchBytes()
        && (copied.isEmpty() || !checkpoint.isCopied());
  }

  ChangeBatch joined() {
    return new ChangeBatch(copied, changes, checkpoint);
  }
}
