package io.quorate.client;

import io.quorate.client.bulk.ImportEntries;
import io.quorate.model.Batcher;
import io.quorate.model.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Writes the keys of an import that have a time to live. They need puts, since a batch has only
 * keys and values. Not thread-safe. Blocks.
 */
final class ExpiringKeys {
  private static final int KEYS_AT_ONCE = 256;
  private static final int BYTES_AT_ONCE = 1 << 20;

  private final KvClient client;
  private final ImportEntries entries;
  private boolean mayHaveWritten;
  private long skipped;

  ExpiringKeys(KvClient client, ImportEntries entries) {
    this.client = client;
    this.entries = entries;
  }

  private void forEachBatch(Consumer<List<KeyValue>> job) {
    Batcher<KeyValue> batches = new Batcher<>(
        KEYS_AT_ONCE, BYTES_AT_ONCE, kv -> (long) kv.key().length() + kv.value().length(), job);
    entries.forEachExpiring(batches::add);
    batches.flush();
  }

  /** Passes on the keys that exist with another value. */
  void findDifferent(Consumer<Set<Bytes>> different) {
    forEachBatch(batch -> different.accept(different(batch)));
  }

  private Set<Bytes> different(List<KeyValue> batch) {
    Map<Bytes, KeyValue> found =
        client.getAll(batch.stream().map(KeyValue::key).toList()).join();
    return batch.stream()
        .filter(kv -> !found.getOrDefault(kv.key(), kv).value().equals(kv.value()))
        .map(KeyValue::key)
        .collect(Collectors.toSet());
  }

  /** Writes the keys. One that exists with the same value stays as it is. */
  void write(BulkImport.Existing existing, IntConsumer written) {
    forEachBatch(batch -> {
      mayHaveWritten = true;
      List<CompletableFuture<Boolean>> puts = batch.stream()
          .map(kv -> PutIfAbsent.put(client, kv.key(), kv.value(), kv.putOptions()))
          .toList();
      List<KeyValue> present = IntStream.range(0, batch.size())
          .filter(i -> !puts.get(i).join())
          .mapToObj(batch::get)
          .toList();
      Set<Bytes> different = present.isEmpty() ? Set.of() : different(present);
      if (existing == BulkImport.Existing.REPLACE) {
        present.stream()
            .filter(kv -> different.contains(kv.key()))
            .map(kv -> client.put(kv.key(), kv.value(), kv.putOptions()))
            .toList()
            .forEach(CompletableFuture::join);
      } else if (existing == BulkImport.Existing.SKIP || different.isEmpty()) {
        skipped += different.size();
      } else {
        throw new IllegalArgumentException(
            "key " + Collections.min(different)
                + " exists with another value. Choose to skip or replace it (--existing, or onExisting in Java)");
      }
      written.accept(batch.size());
    });
  }

  boolean mayHaveWritten() {
    return mayHaveWritten;
  }

  long skipped() {
    return skipped;
  }
}
