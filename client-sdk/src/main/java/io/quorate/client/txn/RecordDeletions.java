package io.quorate.client.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.Futures;
import io.quorate.model.RegionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Deletes the records of a client's committed transactions in batches. The first record of a region
 * is deleted at once, and those that follow it soon share a request. A record that is not deleted
 * is left to its store. Thread-safe.
 */
final class RecordDeletions {
  /** Part of the protocol. */
  static final int MAX_RECORDS = 256;

  /** A longer primary key is sent alone, so that a batch fits into every request. */
  private static final int MAX_KEY_BYTES = 256;

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final Consumer<List<TransactionId>> send;
  private final LongFunction<CompletableFuture<Void>> pause;

  /** Has an entry for each region whose pause is running. */
  @GuardedBy("this")
  private final Map<RegionId, List<TransactionId>> waiting = new HashMap<>();

  /** @param pause see {@link CommitRequests#pause} */
  RecordDeletions(Consumer<List<TransactionId>> send, LongFunction<CompletableFuture<Void>> pause) {
    this.send = send;
    this.pause = pause;
  }

  void add(RegionId region, TransactionId id) {
    if (id.primary().length() > MAX_KEY_BYTES) {
      send.accept(List.of(id));
      return;
    }
    List<TransactionId> batch;
    boolean isFirst;
    synchronized (this) {
      isFirst = !waiting.containsKey(region);
      batch = waiting.computeIfAbsent(region, _ -> new ArrayList<>());
      batch.add(id);
      if (!isFirst && batch.size() < MAX_RECORDS) {
        return;
      }
      waiting.put(region, new ArrayList<>());
    }
    send.accept(batch);
    if (isFirst) {
      sendAfterPause(region);
    }
  }

  private void sendAfterPause(RegionId region) {
    Futures.ignore(pause.apply(PAUSE_NANOS).thenRun(() -> {
      List<TransactionId> batch = take(region);
      if (!batch.isEmpty()) {
        send.accept(batch);
        sendAfterPause(region);
      }
    }));
  }

  /** Ends the region's pause if it has no records. */
  private synchronized List<TransactionId> take(RegionId region) {
    List<TransactionId> batch = Objects.requireNonNull(waiting.remove(region));
    if (!batch.isEmpty()) {
      waiting.put(region, new ArrayList<>());
    }
    return batch;
  }
}
