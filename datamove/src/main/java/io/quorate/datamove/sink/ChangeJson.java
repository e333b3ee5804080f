package io.quorate.datamove.sink;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.client.KeyValue;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.json.BytesWriter;
import io.quorate.client.json.KeyJson;
import io.quorate.client.watch.WatchEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Changes as JSON objects of {@code type} copy, put, delete or checkpoint. Stateless.
 *
 * @param bytes writes keys and values
 */
public record ChangeJson(BytesWriter bytes) {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  /** Returns a key of the copy. */
  public Map<String, Object> copied(KeyValue kv) {
    Map<String, Object> json = typed("copy");
    json.putAll(KeyJson.of(kv, bytes));
    return json;
  }

  /** Returns a change after the copy. */
  public Map<String, Object> changed(WatchEvent event) {
    Map<String, Object> json = typed(event.type().name().toLowerCase(Locale.ROOT));
    if (event.type() == WatchEvent.Type.PUT) {
      json.putAll(KeyJson.of(event.kv(), bytes));
    } else {
      bytes.put(json, "key", event.key());
      json.put("mod_revision", event.revision());
    }
    event.previous().ifPresent(before -> json.put("previous", KeyJson.of(before, bytes)));
    return json;
  }

  /** Returns the position after a batch. */
  public static Map<String, Object> checkpoint(Checkpoint checkpoint) {
    Map<String, Object> json = typed("checkpoint");
    json.put("checkpoint", checkpoint.toString());
    return json;
  }

  /** The type is the first field: {@link CheckpointScan} depends on it. */
  private static Map<String, Object> typed(String type) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("type", type);
    return json;
  }

  /** Returns a batch as lines; the last one is its checkpoint. */
  byte[] lines(ChangeBatch batch) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (KeyValue kv : batch.copied()) {
      out.write(line(copied(kv)));
    }
    for (WatchEvent event : batch.changes()) {
      out.write(line(changed(event)));
    }
    out.write(line(checkpoint(batch.checkpoint())));
    return out.toByteArray();
  }

  /** Returns an object as one line. */
  static byte[] line(Map<String, Object> json) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(MAPPER.writeValueAsBytes(json));
    out.write('\n');
    return out.toByteArray();
  }
}
