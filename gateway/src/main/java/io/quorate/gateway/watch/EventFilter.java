package io.quorate.gateway.watch;

import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import java.util.Optional;

/** Says which events a watch receives, and whether they have previous values. Pure. */
record EventFilter(boolean puts, boolean deletes, boolean previous) {
  boolean includes(EventFilter other) {
    return (puts || !other.puts) && (deletes || !other.deletes) && (previous || !other.previous);
  }

  /** Returns the least filter that includes both. */
  EventFilter or(EventFilter other) {
    return new EventFilter(
        puts || other.puts, deletes || other.deletes, previous || other.previous);
  }

  boolean passes(WatchEvent event) {
    return event.type() == WatchEvent.Type.PUT ? puts : deletes;
  }

  /** Removes a previous value that was not requested. */
  WatchEvent trim(WatchEvent event) {
    return previous || event.previous().isEmpty()
        ? event
        : new WatchEvent(event.type(), event.kv(), Optional.empty());
  }

  /** Returns options for at least these events. The SDK has no watch without any. */
  WatchOptions options() {
    WatchOptions options = previous ? WatchOptions.DEFAULT.withPrevious() : WatchOptions.DEFAULT;
    if (!puts) {
      return options.withoutPuts();
    }
    return deletes ? options : options.withoutDeletes();
  }
}
