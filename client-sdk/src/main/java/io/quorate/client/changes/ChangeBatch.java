package io.quorate.client.changes;

import io.quorate.client.KeyValue;
import io.quorate.client.watch.WatchEvent;
import java.util.List;

/**
 * Part of a {@link ChangeFeed}: either keys of the copy or changes after it.
 *
 * @param copied keys of the copy, in key order, as of its revision
 * @param changes changes in revision order; all changes of one revision are in the same batch,
 *     unless {@link Checkpoint#isInsideRevision}
 * @param checkpoint position after this batch
 */
public record ChangeBatch(List<KeyValue> copied, List<WatchEvent> changes, Checkpoint checkpoint) {
  public ChangeBatch {
    copied = List.copyOf(copied);
    changes = List.copyOf(changes);
  }

  /** Returns whether the batch only reports progress. */
  public boolean isEmpty() {
    return copied.isEmpty() && changes.isEmpty();
  }
}
