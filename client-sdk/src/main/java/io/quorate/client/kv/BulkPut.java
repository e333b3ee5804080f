package io.quorate.client.kv;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.OpResult;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateException;
import io.quorate.client.RefusedException;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.call.RegionClient;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.route.Route;
import io.quorate.client.wire.Messages;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestLimits;
import io.quorate.proto.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Puts many keys in transactions that each stay within one region. Used once. Thread-safe. */
final class BulkPut {
  /** Size at which a transaction is full. A larger key is put alone. */
  private static final int CHUNK_BYTES = 512 << 10;

  private static final int CHUNKS_AT_ONCE = 8;

  private final RegionClient regions;
  private final PutOptions options;
  private final long deadlineNanos;
  private final CompletableFuture<Long> result = new CompletableFuture<>();
  private final NavigableMap<Bytes, Bytes> left;

  @GuardedBy("this")
  private int inFlight;

  @GuardedBy("this")
  private long revision;

  @GuardedBy("this")
  private @Nullable QuorateException failure;

  BulkPut(RegionClient regions, Map<Bytes, Bytes> values, PutOptions options) {
    this.regions = regions;
    this.options = options;
    this.deadlineNanos = regions.deadlineNanos(options.timeout());
    this.left = new TreeMap<>(values);
  }

  /** Returns the greatest revision of the writes; 0 without keys. */
  CompletableFuture<Long> run() {
    if (left.containsKey(Bytes.EMPTY)) {
      return CompletableFuture.failedFuture(
          new RefusedException(RefusalCode.KEY_NOT_PROVIDED, "key is not provided"));
    }
    sendMore();
    return result;
  }

  private void sendMore() {
    List<SortedMap<Bytes, Bytes>> chunks = new ArrayList<>();
    synchronized (this) {
      while (failure == null && inFlight < CHUNKS_AT_ONCE && !left.isEmpty()) {
        chunks.add(takeChunk());
        inFlight++;
      }
      if (inFlight > 0 && chunks.isEmpty()) {
        return;
      }
    }
    if (chunks.isEmpty()) {
      finish();
    }
    for (SortedMap<Bytes, Bytes> chunk : chunks) {
      Futures.onComplete(send(chunk), (written, failed) -> onResult(chunk, written, failed));
    }
  }

  /**
   * Takes the first keys of one region. If the route is unknown, the request for one key loads it.
   */
  private SortedMap<Bytes, Bytes> takeChunk() {
    Route route = regions.directory().table().find(left.firstKey());
    KeyRange region =
        route == null ? KeyRange.single(left.firstKey()) : route.region().range();
    SortedMap<Bytes, Bytes> chunk = new TreeMap<>();
    RequestLimits limits = regions.limits().known().min(RequestLimits.DEFAULT);
    int maxBytes = Math.min(CHUNK_BYTES, limits.bytes() / 2);
    int bytes = 0;
    while (!left.isEmpty() && chunk.size() < limits.txnOperations()) {
      Map.Entry<Bytes, Bytes> next = left.firstEntry();
      bytes += 32 + next.getKey().length() + next.getValue().length();
      if (!chunk.isEmpty() && (bytes > maxBytes || !region.contains(next.getKey()))) {
        break;
      }
      chunk.put(next.getKey(), next.getValue());
      left.pollFirstEntry();
    }
    return chunk;
  }

  private CompletableFuture<? extends OpResult> send(SortedMap<Bytes, Bytes> chunk) {
    if (chunk.size() == 1) {
      Bytes key = chunk.firstKey();
      Bytes value = chunk.values().iterator().next();
      return regions.execute(
          new RegionOperation.Put(key, Messages.put(key, value, options)), deadlineNanos);
    }
    List<TxnOp> puts = new ArrayList<>(chunk.size());
    chunk.forEach((key, value) -> puts.add(TxnOp.put(key, value, options)));
    return regions.execute(
        RegionOperation.Commit.of(new Txn(List.of(), puts, List.of()), /* maxResultBytes= */ 0),
        deadlineNanos);
  }

  private void onResult(
      SortedMap<Bytes, Bytes> chunk, @Nullable OpResult written, @Nullable Throwable failed) {
    synchronized (this) {
      inFlight--;
      if (written != null) {
        revision = Math.max(revision, written.revision());
      } else if (failed instanceof RefusedException refused
          && refused.code() == RefusalCode.SPANS_REGIONS) {
        // The region was split, and the client knows the new routes now.
        left.putAll(chunk);
      } else if (failure == null || failed instanceof OutcomeUnknownException) {
        failure = failed instanceof QuorateException known
            ? known
            : new OutcomeUnknownException(String.valueOf(failed));
      }
    }
    sendMore();
  }

  private void finish() {
    long last;
    QuorateException failed;
    synchronized (this) {
      last = revision;
      failed = failure;
    }
    if (failed == null) {
      result.complete(last);
    } else {
      result.completeExceptionally(
          last == 0
              ? failed
              : new OutcomeUnknownException(
                  "only some of the keys were written: " + failed.getMessage()));
    }
  }
}
