package io.quorate.client.watch;

import io.quorate.api.Api;
import java.util.List;

/**
 * Events that are delivered together, in revision order. All events of one revision are in the same
 * update, unless they are too large for that: see {@link #isFragment}. An update without events
 * reports progress: its revision is at least that of every event before it, and below that of every
 * event after it.
 *
 * @param events events of one or more revisions
 * @param revision all events up to this revision have been delivered; to resume, start at the next
 *     one. In the immediate mode it can be lower than the revisions of the events
 * @param nextSub for a fragment, the position in the next revision before which all events have
 *     been delivered, see {@link WatchOptions#from(long, int)}; otherwise 0
 */
@Api
public record WatchUpdate(List<WatchEvent> events, long revision, int nextSub) {
  public WatchUpdate {
    events = List.copyOf(events);
  }

  /** Creates an update that ends with a complete revision. */
  public WatchUpdate(List<WatchEvent> events, long revision) {
    this(events, revision, 0);
  }

  /** Returns whether the update only reports progress. */
  public boolean isProgress() {
    return events.isEmpty();
  }

  /**
   * Returns whether the next update has more events of the last event's revision. A revision is
   * divided only if its events exceed {@link WatchLimits#revisionBytes}, or with
   * {@link WatchOptions#withFragments}. The immediate mode does not mark fragments.
   */
  public boolean isFragment() {
    return nextSub > 0;
  }
}
