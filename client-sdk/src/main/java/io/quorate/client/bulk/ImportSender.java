package io.quorate.client.bulk;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateException;
import io.quorate.client.RefusedException;
import io.quorate.client.UnavailableException;
import io.quorate.client.call.CallResults;
import io.quorate.client.call.ComposedOperation;
import io.quorate.client.call.RegionClient;
import io.quorate.client.kv.Restoring;
import io.quorate.client.kv.SmallBatches;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.RequestKind;
import io.quorate.proto.ImportRequest;
import io.quorate.proto.KeyValue;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Writes the batches of an import. A store refuses a batch with a key that has another value, so a
 * concurrent write is never replaced unless that was requested. Thread-safe. Blocks.
 */
public final class ImportSender {
  /** Number of request timeouts after which a batch has failed. */
  private static final int ATTEMPTS = 6;

  /** What happens to a key that exists with another value. */
  public enum OnConflict {
    REFUSE,
    SKIP,
    REPLACE
  }

  private final ImportTarget client;
  private final RegionClient regions;
  private final OnConflict existing;
  private final LongAdder skipped = new LongAdder();
  private volatile boolean written;

  public ImportSender(ImportTarget client, RegionClient regions, OnConflict existing) {
    this.client = client;
    this.regions = regions;
    this.existing = existing;
  }

  /** Returns whether a write has succeeded or has an unknown outcome. */
  public boolean mayHaveWritten() {
    return written;
  }

  /** Returns the number of keys that have kept another value. */
  public long skipped() {
    return skipped.sum();
  }

  /** Compares keys, which are in key order, with the cluster. */
  public ImportComparison compare(List<KeyValue> batch) {
    // Before the first write, an unreachable cluster is reported at once.
    return written
        ? retried(() -> ImportComparison.of(client, batch))
        : ImportComparison.of(client, batch);
  }

  /** Writes keys that are in key order. Those that exist with the same value remain as they are. */
  public void send(List<KeyValue> batch) {
    if (existing == OnConflict.REFUSE) {
      create(withoutEqual(batch));
      return;
    }
    List<KeyValue> left = batch;
    for (int fruitless = 0; ; ) {
      ImportComparison now = compare(left);
      if (existing == OnConflict.SKIP) {
        skipped.add(now.different().size());
      } else if (!now.different().isEmpty()) {
        write(() -> client.putAll(now.different()));
      }
      fruitless += now.missing().size() == left.size() ? 1 : 0;
      left = now.missing();
      try {
        create(left);
        return;
      } catch (RefusedException e) {
        // Another client may have created one of the keys since the comparison.
        if (e.code() != RefusalCode.INVALID_ARGUMENT || fruitless == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /**
   * Leaves out the keys that the cluster has already. A batch with a conflict remains whole, for
   * the store to refuse.
   */
  private List<KeyValue> withoutEqual(List<KeyValue> batch) {
    ImportComparison now = compare(batch);
    return now.different().isEmpty() ? now.missing() : batch;
  }

  /** Creates keys, in parts if they span regions or exceed the limit of their stores. */
  private void create(List<KeyValue> keys) {
    if (keys.isEmpty()) {
      return;
    }
    List<List<KeyValue>> small = SmallBatches.of(keys, KeyValue::getSerializedSize);
    boolean divisible = small.size() > 1;
    try {
      write(() -> execute(
          ImportRequest.newBuilder().addAllKvs(keys).setDivisible(divisible).build()));
    } catch (RefusedException e) {
      if (divisible && SmallBatches.areRequested(e)) {
        small.forEach(this::create);
        return;
      }
      if (!Restoring.needsHalves(e) || keys.size() == 1) {
        throw e;
      }
      create(keys.subList(0, keys.size() / 2));
      create(keys.subList(keys.size() / 2, keys.size()));
    }
  }

  private void write(Supplier<CompletableFuture<?>> request) {
    retried(() -> {
      try {
        var result = request.get().join();
        written = true;
        return result;
      } catch (CompletionException e) {
        Throwable cause = CallResults.unwrap(e);
        if (!(cause instanceof RefusedException || cause instanceof UnavailableException)) {
          written = true;
        }
        throw cause instanceof QuorateException failure ? failure : e;
      }
    });
  }

  private static <T> T retried(Supplier<T> call) {
    for (int attempt = 1; ; attempt++) {
      try {
        return call.get();
      } catch (UnavailableException | OutcomeUnknownException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private CompletableFuture<Boolean> execute(ImportRequest batch) {
    KeyRange span = ImportBatches.span(batch.getKvsList());
    long deadline = regions.deadlineNanos(Optional.empty());
    return regions.execute(
        new ComposedOperation<>(
            RequestKind.IMPORT_KEYS,
            span.start(),
            span,
            /* writes= */ true,
            /* respectsLocks= */ true,
            Math.max(1, batch.getSerializedSize() - Protocol.RESTORE_OVERHEAD_BYTES),
            request -> request.setImportKeys(batch),
            Response.BodyCase.IMPORT_KEYS,
            response -> true),
        deadline);
  }
}
