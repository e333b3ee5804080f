package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.watch.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * Converts the batches of a feed into the records of a {@link ChangeWriter}. Not thread-safe.
 * Blocks on I/O.
 */
final class BatchWriter {
  private final ChangeWriter file;
  private final LongUnaryOperator millis;

  /** Revision of the last checkpoint record. */
  private long written;

  /** Revision of which only fragments are written; 0 if there is none. */
  private long incomplete;

  /**
   * Creates a writer.
   *
   * @param from revision after which the file starts
   * @param millis returns the time of a revision for its checkpoint
   */
  BatchWriter(ChangeWriter file, long from, LongUnaryOperator millis) {
    this.file = file;
    this.written = from;
    this.millis = millis;
  }

  /**
   * Appends a batch. It may complete one revision that came in fragments, and begin another one.
   *
   * @param leases records of the leases that the batch names
   */
  void append(ChangeBatch batch, List<KeyValue> leases) {
    long complete = batch.checkpoint().revision();
    List<KeyValue> records = new ArrayList<>(leases);
    for (WatchEvent change : batch.changes()) {
      if (incomplete != 0 && change.revision() > incomplete) {
        records = checkpoint(records, incomplete);
      }
      if (incomplete == 0 && change.revision() > complete) {
        records = written < complete ? checkpoint(records, complete) : records;
        incomplete = change.revision();
      }
      records.add(ArchiveRecord.change(change));
    }
    if (incomplete != 0 && incomplete < complete) {
      records = checkpoint(records, incomplete);
    }
    if (incomplete <= complete) {
      checkpoint(records, complete);
    } else if (!records.isEmpty()) {
      file.append(records);
    }
  }

  /** Appends records with a checkpoint, and returns a list for the next ones. */
  private List<KeyValue> checkpoint(List<KeyValue> records, long revision) {
    records.add(ArchiveRecord.checkpoint(revision, millis.applyAsLong(revision)));
    file.append(records);
    written = revision;
    incomplete = 0;
    return new ArrayList<>();
  }
}
