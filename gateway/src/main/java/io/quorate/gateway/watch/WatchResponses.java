package io.quorate.gateway.watch;

import io.quorate.client.watch.WatchEvent;
import io.quorate.gateway.kv.KvResponses;
import io.quorate.model.Batcher;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.mvcc.Event;
import java.util.List;

/** Converts the SDK's watch events to etcd's. Stateless. */
final class WatchResponses {
  /**
   * Maximum size of a response fragment: etcd's request size limit, so that default clients accept
   * each part.
   */
  private static final int FRAGMENT_BYTES = 3 << 19;

  private WatchResponses() {}

  static Event event(WatchEvent event) {
    Event.Builder written = Event.newBuilder()
        .setType(event.type() == WatchEvent.Type.PUT ? Event.EventType.PUT : Event.EventType.DELETE)
        .setKv(KvResponses.keyValue(event.kv()));
    event.previous().ifPresent(before -> written.setPrevKv(KvResponses.keyValue(before)));
    return written.build();
  }

  /** Returns the estimated size of the events in a message in bytes. */
  static long bytes(List<WatchEvent> events) {
    return events.stream().mapToLong(WatchResponses::bytes).sum();
  }

  private static long bytes(WatchEvent event) {
    return KvResponses.bytes(event.kv())
        + event.previous().map(KvResponses::bytes).orElse(0L);
  }

  /**
   * Returns the events as one response, or as several fragments.
   *
   * @param fragment whether the response may be fragmented; all fragments but the last are marked
   */
  static List<WatchResponse.Builder> events(List<WatchEvent> events, boolean fragment) {
    List<WatchResponse.Builder> parts = parts(events, fragment ? FRAGMENT_BYTES : Long.MAX_VALUE);
    parts.subList(0, parts.size() - 1).forEach(part -> part.setFragment(true));
    return parts;
  }

  /** Returns responses of limited size that have only the events. */
  static List<WatchResponse.Builder> parts(List<WatchEvent> events, long maxBytes) {
    return Batcher.divide(events, Integer.MAX_VALUE, maxBytes, WatchResponses::bytes).stream()
        .map(part -> WatchResponse.newBuilder()
            .addAllEvents(part.stream().map(WatchResponses::event).toList()))
        .toList();
  }
}
