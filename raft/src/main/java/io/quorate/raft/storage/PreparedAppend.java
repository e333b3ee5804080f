package io.quorate.raft.storage;

import io.quorate.api.Internal;
import io.quorate.raft.mailbox.StageLoop;
import io.quorate.raft.segment.SegmentBatch;
import java.util.ArrayList;
import java.util.List;

/**
 * Encoded log entries of one group that share a write and a sync with those of other groups. Not
 * thread-safe.
 *
 * @hidden
 */
@Internal
public final class PreparedAppend implements StageLoop.Write {
  private final SegmentStore store;
  private final SegmentBatch batch;
  private final Runnable onDurable;
  private boolean written;

  PreparedAppend(SegmentStore store, SegmentBatch batch, Runnable onDurable) {
    this.store = store;
    this.batch = batch;
    this.onDurable = onDurable;
  }

  /**
   * Makes the entries durable, unless the disk has failed. Blocks on disk I/O.
   *
   * @param appends one or more, of different groups in the same database
   */
  public static void writeAll(List<PreparedAppend> appends) {
    List<SegmentBatch> batches = new ArrayList<>(appends.size());
    for (PreparedAppend append : appends) {
      batches.add(append.batch);
    }
    if (appends.get(0).store.append(batches)) {
      for (PreparedAppend append : appends) {
        append.onDurable.run();
        append.written = true;
      }
    }
  }

  @Override
  public int bytes() {
    return batch.length();
  }

  @Override
  public boolean isWritten() {
    return written;
  }
}
