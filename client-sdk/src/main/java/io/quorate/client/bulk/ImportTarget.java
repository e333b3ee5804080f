package io.quorate.client.bulk;

import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The ordinary requests that an import needs besides its batches. Thread-safe. */
public interface ImportTarget {
  /** Returns those of the keys that exist. Blocks. */
  Map<Bytes, KeyValue> getAll(List<Bytes> keys);

  /** Returns whether the range has no key. Blocks. */
  boolean isEmpty(KeyRange range);

  CompletableFuture<?> putAll(Map<Bytes, Bytes> entries);
}
