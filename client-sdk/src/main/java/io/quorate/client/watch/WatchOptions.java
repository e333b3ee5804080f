package io.quorate.client.watch;

import io.quorate.api.Api;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Options of a watch. Start from {@link #DEFAULT} and change what is needed.
 *
 * @param start first revision to watch, past or future; 0: the next one
 * @param previous whether each event contains the previous version of the key
 * @param noPut whether to omit puts
 * @param noDelete whether to omit deletions
 * @param immediate whether to deliver events without waiting for other regions; events are then in
 *     revision order for each key, and within each region that the range covered when the watch
 *     started, also after a split, but not across regions
 * @param anyReplica whether any replica may serve the watch, to take load off the leaders; events
 *     arrive a little later, and with several regions only as fast as the followers receive
 *     resolved revisions
 * @param progressEvery time without events after which progress is reported; zero: only on request
 * @param belowCompacted whether to start below the compacted revision while the events still exist;
 *     for owners of GC barriers
 * @param fragments whether to divide revisions from 1 MiB of events on, instead of from
 *     {@link WatchLimits#revisionBytes} on
 * @param startSub position in the first revision at which to start; 0: at its first event
 */
@Api
public record WatchOptions(
    long start,
    boolean previous,
    boolean noPut,
    boolean noDelete,
    boolean immediate,
    boolean anyReplica,
    Duration progressEvery,
    boolean belowCompacted,
    boolean fragments,
    int startSub) {
  /** Watches from now on, in revision order, without previous versions. */
  public static final WatchOptions DEFAULT =
      new WatchOptions(0, false, false, false, false, false, Duration.ZERO, false);

  public WatchOptions {
    if (start < 0 || progressEvery.isNegative()) {
      throw new IllegalArgumentException(
          "a watch must start at revision 1 or later, or at 0 for now, not at " + start);
    }
    if (startSub < 0 || (startSub > 0 && start == 0)) {
      throw new IllegalArgumentException(
          "position " + startSub + " in revision " + start + " is invalid");
    }
    if (noPut && noDelete) {
      throw new IllegalArgumentException("a watch must include puts or deletions");
    }
  }

  /** Creates the options of a watch that starts at the beginning of a revision. */
  public WatchOptions(
      long start,
      boolean previous,
      boolean noPut,
      boolean noDelete,
      boolean immediate,
      boolean anyReplica,
      Duration progressEvery,
      boolean belowCompacted) {
    this(
        start,
        previous,
        noPut,
        noDelete,
        immediate,
        anyReplica,
        progressEvery,
        belowCompacted,
        false,
        0);
  }

  /** Creates the options of a watch that cannot start below the compacted revision. */
  public WatchOptions(
      long start,
      boolean previous,
      boolean noPut,
      boolean noDelete,
      boolean immediate,
      boolean anyReplica,
      Duration progressEvery) {
    this(start, previous, noPut, noDelete, immediate, anyReplica, progressEvery, false);
  }

  /**
   * Sets the first revision to watch. To resume without loss or duplicates, use the last received
   * revision plus one.
   */
  public WatchOptions from(long revision) {
    return from(revision, 0);
  }

  /**
   * Sets the first position to watch. {@code from(update.revision() + 1, update.nextSub())} resumes
   * after any update, also after a fragment.
   */
  public WatchOptions from(long revision, int sub) {
    return with(builder -> {
      builder.start = revision;
      builder.startSub = sub;
    });
  }

  /**
   * Delivers a revision with more than 1 MiB of events in several updates. For listeners that need
   * no complete revisions and have little memory.
   */
  public WatchOptions withFragments() {
    return with(builder -> builder.fragments = true);
  }

  public WatchOptions withPrevious() {
    return with(builder -> builder.previous = true);
  }

  public WatchOptions withoutPuts() {
    return with(builder -> builder.noPut = true);
  }

  public WatchOptions withoutDeletes() {
    return with(builder -> builder.noDelete = true);
  }

  public WatchOptions withImmediate() {
    return with(builder -> builder.immediate = true);
  }

  public WatchOptions withAnyReplica() {
    return with(builder -> builder.anyReplica = true);
  }

  public WatchOptions withProgressEvery(Duration pause) {
    return with(builder -> builder.progressEvery = pause);
  }

  /**
   * Allows the watch to start below the compacted revision. The events exist as long as a GC
   * barrier, which the caller holds, keeps them.
   */
  public WatchOptions withBelowCompacted() {
    return with(builder -> builder.belowCompacted = true);
  }

  private WatchOptions with(Consumer<Builder> change) {
    Builder builder = new Builder();
    change.accept(builder);
    return builder.finish();
  }

  /** Mutable copy of the options. Not thread-safe; used within one call. */
  private final class Builder {
    private long start = WatchOptions.this.start;
    private boolean previous = WatchOptions.this.previous;
    private boolean noPut = WatchOptions.this.noPut;
    private boolean noDelete = WatchOptions.this.noDelete;
    private boolean immediate = WatchOptions.this.immediate;
    private boolean anyReplica = WatchOptions.this.anyReplica;
    private Duration progressEvery = WatchOptions.this.progressEvery;
    private boolean belowCompacted = WatchOptions.this.belowCompacted;
    private boolean fragments = WatchOptions.this.fragments;
    private int startSub = WatchOptions.this.startSub;

    WatchOptions finish() {
      return new WatchOptions(
          start,
          previous,
          noPut,
          noDelete,
          immediate,
          anyReplica,
          progressEvery,
          belowCompacted,
          fragments,
          startSub);
    }
  }
}
