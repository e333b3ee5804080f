package io.quorate.client.json;

import io.quorate.client.KeyValue;
import java.util.LinkedHashMap;
import java.util.Map;

/** A version of a key as JSON. Stateless. */
public final class KeyJson {
  private KeyJson() {}

  /** With the value. */
  public static Map<String, Object> of(KeyValue kv, BytesWriter bytes) {
    Map<String, Object> object = new LinkedHashMap<>();
    bytes.put(object, "key", kv.key());
    bytes.put(object, "value", kv.value());
    addRevisions(object, kv);
    return object;
  }

  /** Without the value. */
  public static Map<String, Object> ofKey(KeyValue kv, BytesWriter bytes) {
    Map<String, Object> object = new LinkedHashMap<>();
    bytes.put(object, "key", kv.key());
    addRevisions(object, kv);
    return object;
  }

  private static void addRevisions(Map<String, Object> object, KeyValue kv) {
    object.put("create_revision", kv.createRevision());
    object.put("mod_revision", kv.modRevision());
    object.put("version", kv.version());
    if (kv.ttlMillis() != 0) {
      object.put("ttl_ms", kv.ttlMillis());
    }
    if (kv.lease() != 0) {
      object.put("lease", kv.lease());
      // A number of 64 bits does not survive JavaScript.
      object.put("lease_hex", Long.toHexString(kv.lease()));
    }
  }
}
