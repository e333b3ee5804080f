package io.quorate.console.api;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.json.BytesWriter;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.console.http.ApiRequest;
import io.quorate.console.keys.WaitQueues;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Leases, what hangs on them, and the locks of transactions. Thread-safe. */
final class LeaseService {
  private static final int LEASES = 200;
  private static final int LEASES_MAX = 1_000;
  private static final int KEYS_SHOWN = 20;
  private static final int CANDIDATES_MAX = 1_000;
  private static final int LOCKS = 200;
  private static final int LOCKS_MAX = 1_000;

  /** The first leases by id, with what is left of them. */
  Object list(ApiRequest request, QuorateClient client) {
    int limit = (int) Math.min(LEASES_MAX, request.number("limit", LEASES));
    List<Long> ids = client.leases().list().join();
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("total", ids.size());
    json.put(
        "leases", statuses(client, ids, limit).stream().map(LeaseService::lease).toList());
    return json;
  }

  /** Those that ended meanwhile are left out. */
  private static List<LeaseStatus> statuses(QuorateClient client, List<Long> ids, int limit) {
    List<CompletableFuture<LeaseStatus>> pending = ids.stream()
        .limit(limit)
        .map(id -> client.leases().timeToLive(id, /* keys= */ true))
        .toList();
    return pending.stream()
        .map(CompletableFuture::join)
        .filter(LeaseStatus::exists)
        .toList();
  }

  private static Map<String, Object> lease(LeaseStatus status) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("lease", LeaseIds.text(status.id()));
    json.put("ttl_seconds", status.ttlSeconds());
    json.put("granted_ttl_seconds", status.grantedTtlSeconds());
    json.put("grant_revision", status.grantRevision());
    json.put("key_count", status.keys().size());
    json.put(
        "keys", status.keys().stream().limit(KEYS_SHOWN).map(LeaseService::key).toList());
    return json;
  }

  private static Map<String, Object> key(Bytes key) {
    Map<String, Object> json = new LinkedHashMap<>();
    BytesWriter.TEXT.put(json, "key", key);
    return json;
  }

  /** Ends a lease and deletes its keys. */
  Object revoke(ApiRequest request, QuorateClient client) {
    long id = LeaseIds.parse(request.text("lease").orElse(""));
    client.leases().revoke(id).join();
    return Map.of("lease", LeaseIds.text(id));
  }

  /** Locks and elections: the holder, its lease, and who waits. */
  Object holders(ApiRequest request, QuorateClient client) {
    int limit = (int) Math.min(LEASES_MAX, request.number("limit", LEASES_MAX));
    List<Long> ids = client.leases().list().join();
    Map<Long, LeaseStatus> leases = new HashMap<>();
    List<CompletableFuture<Optional<KeyValue>>> pending = new ArrayList<>();
    for (LeaseStatus lease : statuses(client, ids, limit)) {
      leases.put(lease.id(), lease);
      lease.keys().stream()
          .filter(key -> WaitQueues.name(key, lease.id()).isPresent())
          .limit(CANDIDATES_MAX - pending.size())
          .forEach(key -> pending.add(client.get(key)));
    }
    List<KeyValue> candidates =
        pending.stream().flatMap(kv -> kv.join().stream()).toList();
    return Map.of(
        "holders",
        WaitQueues.of(candidates).stream().map(queue -> holder(queue, leases)).toList(),
        "complete",
        ids.size() <= limit && pending.size() < CANDIDATES_MAX);
  }

  private static Map<String, Object> holder(
      WaitQueues.WaitQueue queue, Map<Long, LeaseStatus> leases) {
    KeyValue first = queue.holder();
    Map<String, Object> json = new LinkedHashMap<>();
    BytesWriter.TEXT.put(json, "name", queue.name());
    BytesWriter.TEXT.put(json, "key", first.key());
    BytesWriter.TEXT.put(json, "value", first.value());
    json.put("lease", LeaseIds.text(first.lease()));
    LeaseStatus lease = leases.get(first.lease());
    if (lease != null) {
      json.put("ttl_seconds", lease.ttlSeconds());
    }
    json.put("since_revision", first.createRevision());
    json.put("waiting", queue.candidates().size() - 1);
    return json;
  }

  /** Locks of transactions, of the whole keyspace or of one region. */
  Object locks(ApiRequest request, QuorateClient client) {
    int limit = (int) Math.max(1, Math.min(LOCKS_MAX, request.number("limit", LOCKS)));
    KeyRange range = request.text("region").isEmpty()
        ? KeyRange.ALL
        : client
            .placement()
            .lookup(new RegionId(request.number("region")))
            .join()
            .regions()
            .stream()
            .findFirst()
            .map(region -> region.region().range())
            .orElseThrow(() -> new IllegalArgumentException("the region is unknown"));
    return Map.of(
        "locks", client.locks(range, limit).join().stream().map(LockJson::of).toList());
  }
}
