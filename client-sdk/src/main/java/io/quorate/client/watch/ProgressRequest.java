package io.quorate.client.watch;

import java.util.OptionalLong;

/**
 * Decides when a watch reports requested progress. The reported revision is at least that of every
 * event before it, and below that of every event after it. Pure. Not thread-safe.
 */
/*
 * In the immediate mode a busy region is always ahead of the others, so that such a revision may never exist. Later
 * events then wait until the other regions have reached the newest delivered event, but only for two ticks: a region
 * that is down must not stop the others.
 */
final class ProgressRequest {
  private static final long NONE = Long.MAX_VALUE;
  private static final int HOLD_TICKS = 2;

  private long wanted = NONE;
  private long newestEvent;
  private boolean holding;
  private int ticks;

  /** Requests progress to at least a revision. */
  void request(long revision) {
    wanted = revision;
  }

  boolean isPending() {
    return wanted != NONE;
  }

  /** Returns the revision that all regions must reach while the request is pending. */
  long awaited() {
    return wanted;
  }

  /** Returns the last revision whose events may be delivered now. */
  long limit() {
    return holding ? wanted : Long.MAX_VALUE;
  }

  void delivered(long revision) {
    newestEvent = Math.max(newestEvent, revision);
  }

  /**
   * Returns the revision to report now, if any.
   *
   * @param frontier revision up to which all events were delivered
   */
  OptionalLong poll(long frontier) {
    if (frontier < wanted) {
      return OptionalLong.empty();
    }
    holding = frontier < newestEvent;
    ticks = 0;
    wanted = holding ? newestEvent : NONE;
    return holding ? OptionalLong.empty() : OptionalLong.of(frontier);
  }

  /** Called periodically. */
  void tick() {
    holding = holding && ++ticks < HOLD_TICKS;
  }
}
