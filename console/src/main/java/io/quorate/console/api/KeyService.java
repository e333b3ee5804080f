package io.quorate.console.api;

import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.json.BytesWriter;
import io.quorate.client.json.KeyJson;
import io.quorate.console.http.ApiRequest;
import io.quorate.console.keys.KeyTree;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and writes keys with the rights of the user. Thread-safe. */
final class KeyService {
  private static final int PAGE_ENTRIES = 200;
  private static final int PAGE_ENTRIES_MAX = 1_000;
  /** Keys read at once: most folders end within them. */
  private static final int READ_KEYS = 100;

  private final KeyHistoryService histories = new KeyHistoryService();

  /** One level of the tree of keys, page by page, all pages at one revision. */
  Object browse(ApiRequest request, QuorateClient client) {
    Bytes prefix = request.bytes("prefix").orElse(Bytes.EMPTY);
    String delimiter = request.text("delimiter").filter(text -> !text.isEmpty()).orElse("/");
    if (delimiter.length() != 1 || delimiter.charAt(0) > 0x7f) {
      throw new IllegalArgumentException("'delimiter' must be one ASCII character");
    }
    int limit = (int) Math.min(PAGE_ENTRIES_MAX, request.number("limit", PAGE_ENTRIES));
    KeyTree tree = new KeyTree(
        prefix, request.bytes("from").orElse(Bytes.EMPTY), delimiter.charAt(0), Math.max(1, limit));
    long revision = request.number("revision", 0);
    for (Optional<KeyRange> next = tree.next(); next.isPresent(); next = tree.next()) {
      RangeResult found = client
          .range(
              next.get(),
              RangeOptions.DEFAULT
                  .at(revision)
                  .withLimit(READ_KEYS)
                  .withKeysOnly()
                  .withoutCount())
          .join();
      revision = found.revision();
      tree.add(found.kvs(), found.more());
    }
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("revision", revision);
    json.put("entries", tree.entries().stream().map(KeyService::entry).toList());
    tree.rest().ifPresent(rest -> BytesWriter.TEXT.put(json, "next", rest));
    return json;
  }

  private static Map<String, Object> entry(KeyTree.Entry entry) {
    if (entry.value().isPresent()) {
      return KeyJson.ofKey(entry.value().get(), BytesWriter.WITH_TUPLES);
    }
    Map<String, Object> json = new LinkedHashMap<>();
    BytesWriter.TEXT.put(json, "key", entry.key());
    json.put("folder", true);
    return json;
  }

  /** One version of a key with its value; the newest without a revision. */
  Object get(ApiRequest request, QuorateClient client) {
    Bytes key = request.key("key");
    long revision = request.number("revision", 0);
    RangeResult found = client
        .range(KeyRange.single(key), RangeOptions.DEFAULT.at(revision).withoutCount())
        .join();
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("revision", found.revision());
    found.kvs().stream()
        .findFirst()
        .ifPresent(kv -> json.put("kv", KeyJson.of(kv, BytesWriter.WITH_TUPLES)));
    if (revision == 0 && found.kvs().stream().anyMatch(kv -> kv.ttlMillis() > 0)) {
      client.timeToLive(key).join().ifPresent(left -> json.put("ttl_left_ms", left.toMillis()));
    }
    return json;
  }

  Object history(ApiRequest request, QuorateClient client) {
    return histories.history(request, client);
  }

  /** Puts a key; with an expected revision only if the key has not changed since. */
  Object put(ApiRequest request, QuorateClient client) {
    Bytes key = request.key("key");
    Bytes value = request.bytes("value").orElse(Bytes.EMPTY);
    PutOptions options = request.flag("keep_lease")
        ? PutOptions.DEFAULT.keepingDeadline()
        : PutOptions.DEFAULT.withLease(lease(request));
    return write(request, client, key, TxnOp.put(key, value, options));
  }

  private static long lease(ApiRequest request) {
    return request
        .text("lease")
        .filter(text -> !text.isEmpty())
        .map(LeaseIds::parse)
        .orElse(0L);
  }

  /** Deletes a key; with an expected revision only if the key has not changed since. */
  Object delete(ApiRequest request, QuorateClient client) {
    Bytes key = request.key("key");
    return write(request, client, key, TxnOp.delete(key));
  }

  private static Object write(
      ApiRequest request, QuorateClient client, Bytes key, TxnOp operation) {
    Optional<Long> expected = request.text("expected_revision").isPresent()
        ? Optional.of(request.number("expected_revision"))
        : Optional.empty();
    TxnResult result = client
        .txn()
        .when(expected
            .map(revision ->
                new Compare[] {Compare.modRevision(key, Compare.Relation.EQUAL, revision)})
            .orElseGet(() -> new Compare[0]))
        .then(operation)
        .otherwise(TxnOp.get(key))
        .commit()
        .join();
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("succeeded", result.succeeded());
    json.put("revision", result.revision());
    if (!result.succeeded()) {
      List<KeyValue> current = result.range(0).kvs();
      json.put("current_revision", current.isEmpty() ? 0 : current.get(0).modRevision());
    }
    return json;
  }

  /** Runs a transaction of conditions and operations. */
  Object transact(ApiRequest request, QuorateClient client) {
    return TxnJson.result(client
        .txn()
        .when(TxnJson.conditions(request).toArray(Compare[]::new))
        .then(TxnJson.operations(request, "then").toArray(TxnOp[]::new))
        .otherwise(TxnJson.operations(request, "else").toArray(TxnOp[]::new))
        .commit()
        .join());
  }
}
