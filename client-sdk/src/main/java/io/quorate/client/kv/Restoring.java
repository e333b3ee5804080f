package io.quorate.client.kv;

import io.quorate.client.CopiedChange;
import io.quorate.client.KeyValue;
import io.quorate.client.RefusedException;
import io.quorate.client.call.CallResults;
import io.quorate.client.call.RegionClient;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.wire.Messages;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.RestoreRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Writes versions with their original revisions, over any number of regions. Owned by the client.
 * Thread-safe.
 */
public record Restoring(RegionClient regions) {
  private enum Mode {
    RESTORE,
    COPY,
    ERASE
  }

  /** Restores keys, which must be in key order. Idempotent. */
  public CompletableFuture<Boolean> restore(List<KeyValue> kvs) {
    return write(kvs.stream().map(CopiedChange::new).toList(), Mode.RESTORE);
  }

  /** Writes changes of another cluster, which must be in their order. Idempotent. */
  public CompletableFuture<Boolean> copy(List<CopiedChange> changes) {
    // The sort is stable: the changes of each key remain in their order.
    return write(
        changes.stream()
            .sorted(Comparator.comparing(change -> change.kv().key()))
            .toList(),
        Mode.COPY);
  }

  /** Takes restored keys back, which must be in key order. Idempotent. */
  public CompletableFuture<Boolean> erase(List<KeyValue> kvs) {
    return write(kvs.stream().map(CopiedChange::new).toList(), Mode.ERASE);
  }

  private CompletableFuture<Boolean> write(List<CopiedChange> versions, Mode mode) {
    if (versions.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    List<List<CopiedChange>> small = SmallBatches.of(
        versions, version -> version.kv().key().length() + version.kv().value().length());
    RestoreRequest.Builder request = RestoreRequest.newBuilder()
        .setNewestWins(mode == Mode.COPY)
        .setErase(mode == Mode.ERASE)
        .setDivisible(small.size() > 1);
    versions.forEach(version -> request.addKvs(Messages.keyValue(version.kv())));
    if (mode == Mode.COPY) {
      versions.forEach(version -> request.addSubs(version.sub()));
    }
    KeyRange span = KeyRange.of(
        versions.get(0).kv().key(), versions.get(versions.size() - 1).kv().key().next());
    return regions
        .execute(
            new RegionOperation.Restore(span, request.build()),
            regions.deadlineNanos(Optional.empty()))
        .exceptionallyCompose(failure -> {
          if (CallResults.unwrap(failure) instanceof RefusedException refused) {
            if (request.getDivisible() && SmallBatches.areRequested(refused)) {
              return writeInOrder(small, mode);
            }
            int middle = versions.size() / 2;
            if (needsHalves(refused) && middle > 0) {
              return writeInOrder(
                  List.of(versions.subList(0, middle), versions.subList(middle, versions.size())),
                  mode);
            }
          }
          return CompletableFuture.failedFuture(failure);
        });
  }

  private CompletableFuture<Boolean> writeInOrder(List<List<CopiedChange>> parts, Mode mode) {
    CompletableFuture<Boolean> written = CompletableFuture.completedFuture(true);
    for (List<CopiedChange> part : parts) {
      written = written.thenCompose(done -> write(part, mode));
    }
    return written;
  }

  /** Returns whether a batch may pass in two parts. */
  public static boolean needsHalves(RefusedException refused) {
    return refused.code() == RefusalCode.SPANS_REGIONS
        || refused.code() == RefusalCode.REQUEST_TOO_LARGE;
  }
}
