package io.quorate.client.bulk;

import io.quorate.client.RefusedException;
import io.quorate.model.Bytes;
import io.quorate.proto.KeyValue;
import io.quorate.proto.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys of a batch that the cluster does not have as they are.
 *
 * @param missing keys that do not exist, in key order
 * @param different keys that exist with another value, with the value of the batch
 */
public record ImportComparison(List<KeyValue> missing, SortedMap<Bytes, Bytes> different) {
  /** The values in the cluster may have any size, so this number limits the memory. */
  private static final int KEYS_PER_READ = 64;

  /**
   * Reads the keys of a batch, which are in key order. Needs no permission for other keys. Blocks.
   */
  static ImportComparison of(ImportTarget client, List<KeyValue> batch) {
    if (isKnownEmpty(client, batch)) {
      return new ImportComparison(batch, new TreeMap<>());
    }
    List<KeyValue> missing = new ArrayList<>();
    SortedMap<Bytes, Bytes> different = new TreeMap<>();
    for (int from = 0; from < batch.size(); from += KEYS_PER_READ) {
      List<KeyValue> part = batch.subList(from, Math.min(batch.size(), from + KEYS_PER_READ));
      Map<Bytes, io.quorate.client.KeyValue> found =
          client.getAll(part.stream().map(kv -> Bytes.of(kv.getKey())).toList());
      for (KeyValue kv : part) {
        io.quorate.client.KeyValue stored = found.get(Bytes.of(kv.getKey()));
        if (stored == null) {
          missing.add(kv);
        } else if (!stored.value().equals(Bytes.of(kv.getValue()))) {
          different.put(stored.key(), Bytes.of(kv.getValue()));
        }
      }
    }
    return new ImportComparison(missing, different);
  }

  private static boolean isKnownEmpty(ImportTarget client, List<KeyValue> batch) {
    try {
      return client.isEmpty(ImportBatches.span(batch));
    } catch (RefusedException e) {
      if (e.code() != RefusalCode.PERMISSION_DENIED) {
        throw e;
      }
      return false;
    }
  }
}
