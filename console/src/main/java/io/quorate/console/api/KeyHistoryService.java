package io.quorate.console.api;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.placement.OracleState;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.console.http.ApiRequest;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the versions of a key, the newest first. Thread-safe.
 *
 * <p>The versions since the key was last created are read one by one backwards, so a key with
 * millions of versions costs no more than the page. What was before that, deletions too, comes from
 * a watch that starts at the compacted revision.
 */
final class KeyHistoryService {
  private static final int VERSIONS = 50;
  private static final int VERSIONS_MAX = 200;
  private static final Duration OLDER_TIMEOUT = Duration.ofSeconds(3);

  Object history(ApiRequest request, QuorateClient client) {
    Bytes key = request.key("key");
    int limit = (int) Math.max(1, Math.min(VERSIONS_MAX, request.number("limit", VERSIONS)));
    OracleState now = client.placement().oracle().current().join();
    List<Map<String, Object>> versions = new ArrayList<>();
    long upTo = Math.min(now.revision(), request.number("before", Long.MAX_VALUE) - 1);
    boolean more = true;
    while (more && versions.size() < limit) {
      Optional<KeyValue> kv =
          upTo < Math.max(1, now.compacted()) ? Optional.empty() : at(client, key, upTo);
      kv.ifPresent(found -> versions.add(put(found)));
      more = kv.isPresent() && kv.get().version() > 1;
      upTo = kv.map(found -> found.modRevision() - 1).orElse(upTo);
    }
    // A full page may end with the creation of the key, before which it had other versions.
    boolean complete = !more && (versions.size() < limit || upTo <= now.compacted());
    if (complete && versions.size() < limit && upTo > now.compacted()) {
      complete = addOlder(client, key, now.compacted() + 1, upTo, limit, versions);
    }
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("versions", versions);
    json.put("compacted", now.compacted());
    json.put("complete", complete);
    return json;
  }

  private static Optional<KeyValue> at(QuorateClient client, Bytes key, long revision) {
    RangeOptions options = RangeOptions.DEFAULT.at(revision).withKeysOnly().withoutCount();
    return client.range(KeyRange.single(key), options).join().kvs().stream().findFirst();
  }

  private static Map<String, Object> put(KeyValue kv) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("type", "put");
    json.put("revision", kv.modRevision());
    json.put("version", kv.version());
    return json;
  }

  /** Returns whether all were found in time. */
  private static boolean addOlder(
      QuorateClient client,
      Bytes key,
      long from,
      long upTo,
      int limit,
      List<Map<String, Object>> versions) {
    EventCollector older = EventCollector.newest(limit - versions.size(), upTo);
    try (var watch = client.watch(KeyRange.single(key), WatchOptions.DEFAULT.from(from), older)) {
      watch.requestProgress();
      boolean whole = older.await(OLDER_TIMEOUT);
      EventCollector.Collected found = older.finish();
      List<WatchEvent> events = found.events();
      for (int i = events.size() - 1; i >= 0; i--) {
        versions.add(event(events.get(i)));
      }
      return whole && found.complete();
    }
  }

  private static Map<String, Object> event(WatchEvent event) {
    if (event.type() == WatchEvent.Type.PUT) {
      return put(event.kv());
    }
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("type", "delete");
    json.put("revision", event.revision());
    return json;
  }
}
