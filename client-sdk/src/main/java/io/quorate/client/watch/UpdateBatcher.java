package io.quorate.client.watch;

import io.quorate.client.watch.WatchMerge.Entry;
import java.util.ArrayList;
import java.util.List;

/**
 * Divides released events into updates. Pure.
 *
 * @param updateEvents number of events after which an update ends with its current revision
 * @param revisionBytes size of one revision's events after which an update ends inside the revision
 * @param ordered whether the events are in one order; false in the immediate mode
 */
record UpdateBatcher(int updateEvents, long revisionBytes, boolean ordered) {
  /** An update with its buffer size. */
  record Sized(WatchUpdate update, long bytes) {}

  /**
   * Returns the updates for events that were released together.
   *
   * @param frontier revision up to which all events were released
   */
  List<Sized> divide(List<Entry> released, long frontier) {
    List<Sized> updates = new ArrayList<>();
    List<WatchEvent> events = new ArrayList<>();
    long bytes = 0;
    long bytesOfRevision = 0;
    for (int i = 0; i < released.size(); i++) {
      Entry entry = released.get(i);
      events.add(entry.event());
      bytes += entry.bytes();
      boolean last = i == released.size() - 1;
      boolean inside =
          last ? entry.revision() > frontier : released.get(i + 1).revision() == entry.revision();
      bytesOfRevision = inside ? bytesOfRevision + entry.bytes() : 0;
      if (last || (inside ? bytesOfRevision >= revisionBytes : events.size() >= updateEvents)) {
        WatchUpdate update = ordered && inside
            ? new WatchUpdate(events, entry.revision() - 1, entry.sub() + 1)
            : new WatchUpdate(events, last || !ordered ? frontier : entry.revision());
        updates.add(new Sized(update, bytes));
        events.clear();
        bytes = 0;
        bytesOfRevision = 0;
      }
    }
    return updates;
  }
}
