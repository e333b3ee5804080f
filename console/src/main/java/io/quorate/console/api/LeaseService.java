package io.quorate.console.api;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.json.BytesWriter;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.console.http.ApiRequest;
import io.quorate.console.keys.WaitQueues;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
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
  private static final int NAMES_MAX = 1_000;

  /** Keys that are read under the name of one lock. */
  private static final int QUEUE_KEYS_MAX = 10_000;

  private static final int LOCKS = 200;
  private static final int LOCKS_MAX = 1_000;

  /** A page of the leases by id, with what is left of them. */
  Object list(ApiRequest request, QuorateClient client) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put(
        "leases",
        page(request, client, LEASES, json).stream().map(LeaseService::lease).toList());
    return json;
  }

  /**
   * Reads the leases from the parameter {@code from} on, and adds {@code total} and {@code next} to
   * the response.
   */
  private static List<LeaseStatus> page(
      ApiRequest request, QuorateClient client, int usual, Map<String, Object> json) {
    int limit = (int) Math.max(1, Math.min(LEASES_MAX, request.number("limit", usual)));
    long from = request.text("from").map(LeaseIds::parse).orElse(Long.MIN_VALUE);
    List<Long> all = client.leases().list().join();
    List<Long> ids =
        all.stream().filter(id -> id >= from).sorted().limit(limit + 1L).toList();
    json.put("total", all.size());
    ids.stream().skip(limit).forEach(next -> json.put("next", LeaseIds.text(next)));
    // Those that have ended meanwhile are left out, as are those with a key that the user may not
    // read.
    return ids.stream()
        .limit(limit)
        .map(id -> client.leases().timeToLive(id, /* keys= */ true))
        .toList()
        .stream()
        .flatMap(status -> Permitted.result(status).stream())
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

  /**
   * The locks and elections in which a page of the leases takes part: the holder, its lease, and
   * the number of waiters.
   */
  Object holders(ApiRequest request, QuorateClient client) {
    Map<String, Object> json = new LinkedHashMap<>();
    List<Bytes> names = page(request, client, LEASES_MAX, json).stream()
        .flatMap(lease ->
            lease.keys().stream().flatMap(key -> WaitQueues.name(key, lease.id()).stream()))
        .distinct()
        .sorted()
        .toList();
    // The holder's lease may be on another page, so each queue is read from its keys.
    RangeOptions options = RangeOptions.DEFAULT
        .withKeysOnly()
        .withoutCount()
        .sortedBy(SortTarget.CREATE, SortOrder.ASCENDING)
        .withLimit(QUEUE_KEYS_MAX);
    List<CompletableFuture<Optional<Map<String, Object>>>> holders = names.stream()
        .limit(NAMES_MAX)
        .map(name -> client
            .range(KeyRange.prefix(name.concat(Bytes.utf8("/"))), options)
            .thenCompose(found -> WaitQueues.of(found.kvs()).stream()
                .filter(queue -> queue.name().equals(name))
                .findFirst()
                .map(queue -> holder(client, queue, found.revision()).thenApply(Optional::of))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()))))
        .toList();
    json.put(
        "holders",
        holders.stream()
            .flatMap(holder -> Permitted.result(holder).flatMap(found -> found).stream())
            .toList());
    json.put("complete", !json.containsKey("next") && names.size() <= NAMES_MAX);
    return json;
  }

  private static CompletableFuture<Map<String, Object>> holder(
      QuorateClient client, WaitQueues.WaitQueue queue, long revision) {
    KeyValue first = queue.holder();
    return client
        .snapshotAt(revision)
        .get(first.key())
        .thenCombine(
            client.leases().timeToLive(first.lease(), /* keys= */ false), (whole, lease) -> {
              Map<String, Object> json = new LinkedHashMap<>();
              BytesWriter.TEXT.put(json, "name", queue.name());
              BytesWriter.TEXT.put(json, "key", first.key());
              BytesWriter.TEXT.put(json, "value", whole.orElse(first).value());
              json.put("lease", LeaseIds.text(first.lease()));
              if (lease.exists()) {
                json.put("ttl_seconds", lease.ttlSeconds());
              }
              json.put("since_revision", first.createRevision());
              json.put("waiting", queue.candidates().size() - 1);
              return json;
            });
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
