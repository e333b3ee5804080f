package io.quorate.client.txn;

import io.quorate.api.Api;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A running transaction. It reads the state at one revision, and its own writes. The writes are
 * committed atomically after the function has ended. Valid for one attempt: the function may run
 * again with a new object, and must not keep this one. Thread-safe.
 *
 * <p>Its futures complete on the threads that run the function.
 *
 * <p>For keys that the transaction itself has written, revisions and version are 0, since they are
 * not known before the commit.
 */
@Api
public interface Transaction extends TransactionWriter {
  /** Returns the revision at which the transaction reads. */
  long start();

  /** Reads one key. */
  CompletableFuture<Optional<KeyValue>> get(Bytes key);

  /** Reads keys, and returns those that exist in the given order. */
  default CompletableFuture<Map<Bytes, KeyValue>> getAll(Collection<Bytes> keys) {
    return ParallelReads.of(keys, this::get);
  }

  /**
   * Reads keys of a range. The transaction conflicts with every later put or delete in the range.
   * In key order with a limit and {@linkplain RangeOptions#withoutCount without a count}, that
   * range ends at the first key beyond the limit.
   */
  CompletableFuture<RangeResult> range(KeyRange range, RangeOptions options);

  /** Reads all keys of a range in key order. */
  default CompletableFuture<RangeResult> range(KeyRange range) {
    return range(range, RangeOptions.DEFAULT);
  }

  /** Deletes the keys of a range and returns their number. */
  CompletableFuture<Long> delete(KeyRange range);
}
