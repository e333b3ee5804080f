package io.quorate.console.api;

import io.quorate.client.json.BytesWriter;
import io.quorate.client.txn.ForeignLock;
import java.util.LinkedHashMap;
import java.util.Map;

/** A transaction's lock as JSON. Stateless. */
final class LockJson {
  private LockJson() {}

  static Map<String, Object> of(ForeignLock lock) {
    Map<String, Object> json = new LinkedHashMap<>();
    BytesWriter.TEXT.put(json, "start", lock.range().start());
    BytesWriter.TEXT.put(json, "end", lock.range().end());
    json.put("single", lock.range().isSingle());
    json.put("kind", lock.write() ? "write" : "read");
    json.put("age_ms", lock.ageMillis());
    json.put("ttl_ms", lock.ttlMillis());
    BytesWriter.TEXT.put(json, "primary", lock.owner().primary());
    json.put("start_revision", lock.owner().start());
    json.put("transaction", lock.owner().toString());
    return json;
  }
}
