package io.quorate.client;

import io.quorate.client.bulk.ImportTarget;
import io.quorate.client.call.CallResults;
import io.quorate.client.call.Priority;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Sends the ordinary requests of an import through a client. Thread-safe. */
record ClientImportTarget(KvClient client) implements ImportTarget {
  @Override
  public Map<Bytes, KeyValue> getAll(List<Bytes> keys) {
    return client.blocking().getAll(keys);
  }

  @Override
  public boolean isEmpty(KeyRange range) {
    PageReader first =
        client.pages(range, RangeOptions.DEFAULT.withLimit(1).withKeysOnly().withBelowCompacted());
    return CallResults.await(first.next(Priority.BACKGROUND), /* writes= */ false)
        .isEmpty();
  }

  @Override
  public CompletableFuture<?> putAll(Map<Bytes, Bytes> entries) {
    return client.putAll(entries);
  }
}
