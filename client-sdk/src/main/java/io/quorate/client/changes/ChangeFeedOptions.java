package io.quorate.client.changes;

import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.Optional;

/**
 * Options of a {@link ChangeFeed}. Start with {@link #of} and change what is needed.
 *
 * @param name unique name of the feed among the feeds of a cluster; names its GC barrier
 * @param range keys
 * @param start where to continue; empty: begin with a copy of the range as of now
 * @param previous whether each change contains the previous version of its key
 * @param keepHistory time for which a feed that is not running can still continue; longer times
 *     keep more old versions on disk; 1 s to 1 day
 * @param progressEvery time without changes after which an empty batch reports progress
 * @param fragments whether to divide revisions from 1 MiB of changes on, see {@link #withFragments}
 */
public record ChangeFeedOptions(
    String name,
    KeyRange range,
    Optional<Checkpoint> start,
    boolean previous,
    Duration keepHistory,
    Duration progressEvery,
    boolean fragments) {
  public ChangeFeedOptions {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("a change feed needs a name");
    }
    if (progressEvery.isNegative() || progressEvery.isZero()) {
      throw new IllegalArgumentException("progressEvery must be positive");
    }
  }

  /**
   * Creates the options of a feed that divides only the revisions that exceed the client's limit.
   */
  public ChangeFeedOptions(
      String name,
      KeyRange range,
      Optional<Checkpoint> start,
      boolean previous,
      Duration keepHistory,
      Duration progressEvery) {
    this(name, range, start, previous, keepHistory, progressEvery, false);
  }

  /** Returns the options of a feed that copies a range and can be interrupted for an hour. */
  public static ChangeFeedOptions of(String name, KeyRange range) {
    return new ChangeFeedOptions(
        name, range, Optional.empty(), false, Duration.ofHours(1), Duration.ofSeconds(1));
  }

  /** Continues after a checkpoint. */
  public ChangeFeedOptions from(Checkpoint checkpoint) {
    return new ChangeFeedOptions(
        name, range, Optional.of(checkpoint), previous, keepHistory, progressEvery, fragments);
  }

  public ChangeFeedOptions withName(String other) {
    return new ChangeFeedOptions(
        other, range, start, previous, keepHistory, progressEvery, fragments);
  }

  public ChangeFeedOptions withPrevious() {
    return new ChangeFeedOptions(name, range, start, true, keepHistory, progressEvery, fragments);
  }

  public ChangeFeedOptions withKeepHistory(Duration time) {
    return new ChangeFeedOptions(name, range, start, previous, time, progressEvery, fragments);
  }

  public ChangeFeedOptions withProgressEvery(Duration pause) {
    return new ChangeFeedOptions(name, range, start, previous, keepHistory, pause, fragments);
  }

  /**
   * Delivers a revision with more than 1 MiB of changes in several batches, for consumers with
   * little memory. Otherwise only revisions above
   * {@link io.quorate.client.watch.WatchLimits#revisionBytes} are divided.
   */
  public ChangeFeedOptions withFragments() {
    return new ChangeFeedOptions(name, range, start, previous, keepHistory, progressEvery, true);
  }
}
