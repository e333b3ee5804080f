package io.quorate.region.order;

import java.util.List;

/**
 * State that reads need about one batch of writes. Covers the time from before its revision request
 * until none of its writes can be applied any more. Owned by the region's mailbox.
 */
public final class InFlightBatch {
  private final long term;
  private final TouchedKeys touched;
  private long lowest;
  private long highest = Long.MAX_VALUE;

  private InFlightBatch(long term, long lowest, List<Footprint> writes) {
    this.term = term;
    this.lowest = lowest;
    this.touched = new TouchedKeys(writes);
  }

  /**
   * Creates a batch whose revision request is about to be sent. Its revisions will be greater than
   * all revisions known now.
   *
   * @param term term in which the batch is proposed; it is never proposed in another one
   * @param newestKnown greatest revision that this store has seen
   */
  public static InFlightBatch awaitingRevisions(
      long term, long newestKnown, List<Footprint> writes) {
    return new InFlightBatch(term, newestKnown + 1, writes);
  }

  /**
   * Creates a batch of commands that take no new revision. Such a batch never blocks reads itself:
   * the locks that it changes do.
   */
  public static InFlightBatch withoutRevisions(long term) {
    InFlightBatch inFlightBatch = new InFlightBatch(term, Long.MAX_VALUE, List.of());
    inFlightBatch.highest = 0;
    return inFlightBatch;
  }

  /** Records the assigned revisions {@code [first, last]}. */
  public void onRevisionsAssigned(long first, long last) {
    if (first < lowest) {
      throw new IllegalStateException("requested revisions from " + lowest + ", received " + first);
    }
    lowest = first;
    highest = last;
  }

  public long term() {
    return term;
  }

  public long lowest() {
    return lowest;
  }

  /**
   * Returns the greatest revision of the batch, or {@code Long.MAX_VALUE} while the revisions are
   * unknown.
   */
  public long highest() {
    return highest;
  }

  /**
   * Returns whether a read must wait for this batch.
   *
   * @param readTerm term in which the leadership was confirmed for the read; batches of earlier
   *     terms cannot commit any more
   * @param revision revision of the read
   * @param lastRevision last revision that the region has applied; apply rejects every revision
   *     that is not above it
   * @param reader keys and ranges of the read
   */
  public boolean blocks(long readTerm, long revision, long lastRevision, Footprint reader) {
    return term >= readTerm
        && lowest <= revision
        && lastRevision < highest
        && touched.intersects(reader);
  }
}
