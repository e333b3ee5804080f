package io.quorate.console.api;

import io.quorate.client.QuorateClient;
import io.quorate.client.json.BytesWriter;
import io.quorate.client.json.KeyJson;
import io.quorate.client.json.TupleText;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.console.http.ApiRequest;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/**
 * Waits for changes. Thread-safe.
 *
 * <p>Each request names the revision to continue from, so nothing is kept between two requests and
 * no change is missed or repeated.
 */
final class WatchService {
  /** Half of the server's threads, so that other requests are served. */
  private static final int WAITING_MAX = 16;

  private static final Duration WAIT = Duration.ofSeconds(15);

  private final Semaphore permits = new Semaphore(WAITING_MAX);

  /** The changes from a revision on; returns at the first ones, or after a while without any. */
  Object next(ApiRequest request, QuorateClient client) {
    Bytes prefix = request.bytes("prefix").orElse(Bytes.EMPTY);
    long from = request.number("from", 0);
    if (from == 0) {
      long revision = client.placement().oracle().current().join().revision();
      return Map.of("events", List.of(), "next", revision + 1);
    }
    if (!permits.tryAcquire()) {
      throw new TooManyWatchesException();
    }
    try {
      KeyRange range = prefix.isEmpty() ? KeyRange.ALL : TupleText.startingWith(prefix);
      EventCollector.Collected changes = collect(client, range, from);
      return Map.of(
          "events",
          changes.events().stream().map(WatchService::event).toList(),
          "next",
          Math.max(changes.reached() + 1, from));
    } finally {
      permits.release();
    }
  }

  private static EventCollector.Collected collect(QuorateClient client, KeyRange range, long from) {
    EventCollector collector = EventCollector.next();
    Watch watch = client.watch(range, WatchOptions.DEFAULT.from(from).withPrevious(), collector);
    try {
      collector.await(WAIT);
      return collector.finish();
    } finally {
      watch.close();
    }
  }

  /** All places are taken. */
  static final class TooManyWatchesException extends RuntimeException {
    TooManyWatchesException() {
      super("more than " + WAITING_MAX + " pages watch keys: close some of them");
    }
  }

  private static Map<String, Object> event(WatchEvent event) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("type", event.type() == WatchEvent.Type.PUT ? "put" : "delete");
    json.put("revision", event.revision());
    json.put("created", event.isCreate());
    json.put("kv", KeyJson.of(event.kv(), BytesWriter.WITH_TUPLES));
    event.previous().ifPresent(kv -> BytesWriter.TEXT.put(json, "previous_value", kv.value()));
    return json;
  }
}
