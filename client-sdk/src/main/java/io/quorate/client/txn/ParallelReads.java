package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads many keys, a limited number at a time. Requests for one store share its messages.
 * Stateless.
 *
 * @hidden
 */
@Internal
public final class ParallelReads {
  private static final int AT_ONCE = 256;

  private ParallelReads() {}

  /** Returns the keys that exist, in the given order. Fails with the first failed read. */
  public static CompletableFuture<Map<Bytes, KeyValue>> of(
      Collection<Bytes> keys, Function<Bytes, CompletableFuture<Optional<KeyValue>>> read) {
    List<Bytes> all = List.copyOf(keys);
    Map<Bytes, KeyValue> found = new LinkedHashMap<>();
    CompletableFuture<Void> done = CompletableFuture.allOf();
    for (int from = 0; from < all.size(); from += AT_ONCE) {
      List<Bytes> part = all.subList(from, Math.min(all.size(), from + AT_ONCE));
      done = done.thenCompose(before -> {
        List<CompletableFuture<Optional<KeyValue>>> reads =
            part.stream().map(read).toList();
        return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
            .thenRun(() ->
                reads.forEach(one -> one.join().ifPresent(kv -> found.put(kv.key(), kv))));
      });
    }
    return done.thenApply(last -> Collections.unmodifiableMap(found));
  }
}
