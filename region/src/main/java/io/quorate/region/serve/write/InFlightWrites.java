package io.quorate.region.serve.write;

import io.quorate.region.oracle.RevisionBatch;
import io.quorate.region.order.Footprint;
import io.quorate.region.serve.call.RegionContext;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Tracks the batches of one region that may still be applied. Reads and resolved revisions wait for
 * them. Runs on the region's mailbox.
 */
public final class InFlightWrites {
  private final RegionContext context;
  private final List<Batch> batches = new ArrayList<>();
  /** Number of batches without an unknown outcome. */
  private int active;

  private long started;
  private boolean changed;
  private Runnable beforeBatch = () -> {};

  public InFlightWrites(RegionContext context) {
    this.context = context;
  }

  /** Sets the task that runs for each new batch, before its revisions are requested. */
  public void beforeEachBatch(Runnable task) {
    beforeBatch = task;
  }

  boolean isEmpty() {
    return batches.isEmpty();
  }

  List<Batch> batches() {
    return batches;
  }

  /** Returns the number of batches that wait for revisions or for the log. */
  int active() {
    return active;
  }

  /** Returns the number of commands in these batches. */
  int activeCommands() {
    int commands = 0;
    for (int i = 0; i < batches.size(); i++) {
      Batch batch = batches.get(i);
      commands += batch.stage == Batch.Stage.UNKNOWN ? 0 : batch.calls.size();
    }
    return commands;
  }

  /**
   * Returns whether all batches still wait for revisions, so that none of them can be in the log.
   */
  boolean waitForOracleOnly() {
    return batches.stream()
        .allMatch(batch ->
            batch.stage == Batch.Stage.REQUESTING_REVISIONS || batch.stage == Batch.Stage.UNKNOWN);
  }

  /**
   * Returns the number of batches started so far. A later batch gets revisions above all that are
   * assigned now.
   */
  public long started() {
    return started;
  }

  /** Returns whether a read must wait for a batch in flight. */
  public boolean blocks(long readTerm, long revision, Footprint reader) {
    return blocks(readTerm, revision, started, reader);
  }

  /** Same, but ignores the batches that were started after {@link #started} had this value. */
  public boolean blocks(long readTerm, long revision, long lastBatch, Footprint reader) {
    long applied = context.appliedRevision();
    for (int i = 0; i < batches.size() && batches.get(i).number <= lastBatch; i++) {
      if (batches.get(i).inFlightBatch.blocks(readTerm, revision, applied, reader)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Same for a get, which waits for the deletion of a lease's keys only if its key may be one.
   *
   * @param mayHaveLease returns whether the key may be attached to a lease
   */
  public boolean blocksGet(
      long readTerm, long lastBatch, Footprint key, LongPredicate mayHaveLease) {
    long applied = context.appliedRevision();
    for (int i = 0; i < batches.size() && batches.get(i).number <= lastBatch; i++) {
      Batch batch = batches.get(i);
      if (batch.inFlightBatch.blocks(readTerm, Long.MAX_VALUE, applied, key)
          && batch.mayChange(key, mayHaveLease)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the lowest revision at which a batch in flight may commit; {@link Long#MAX_VALUE}
   * without one.
   */
  public long lowestRevision() {
    long lowest = Long.MAX_VALUE;
    for (int i = 0; i < batches.size(); i++) {
      lowest = Math.min(lowest, batches.get(i).inFlightBatch.lowest());
    }
    return lowest;
  }

  /** Returns whether waiting reads may now be able to continue, and resets this flag. */
  public boolean takeChanged() {
    boolean was = changed;
    changed = false;
    return was;
  }

  void add(Batch batch) {
    beforeBatch.run();
    batch.number = ++started;
    batches.add(batch);
    active++;
  }

  /** Called when the batch has received its revisions. */
  void onRevisionsAssigned(Batch batch, RevisionBatch revisions) {
    batch.assignRevisions(revisions);
    batch.enter(Batch.Stage.REVISIONS_ASSIGNED, context.now());
    changed = true;
  }

  /** Called when it is unknown whether the batch will be applied. */
  void outcomeUnknown(Batch batch) {
    active--;
    batch.enter(Batch.Stage.UNKNOWN, context.now());
  }

  /** Called when the batch was applied completely, or no part of it can be applied any more. */
  void end(Batch batch) {
    if (batch.stage != Batch.Stage.UNKNOWN) {
      active--;
    }
    batch.stage = Batch.Stage.OVER;
    batches.remove(batch);
    changed = true;
  }

  /**
   * Removes batches with an unknown outcome whose outcome is decided now. Batches of earlier terms
   * are decided when the leader of the given term has applied an entry of its own.
   */
  void dropSuperseded(long term) {
    long applied = context.appliedRevision();
    Iterator<Batch> each = batches.iterator();
    while (each.hasNext()) {
      Batch batch = each.next();
      boolean superseded =
          term > batch.inFlightBatch.term() || applied >= batch.inFlightBatch.highest();
      if (batch.stage == Batch.Stage.UNKNOWN && superseded) {
        batch.stage = Batch.Stage.OVER;
        each.remove();
        changed = true;
      }
    }
  }
}
