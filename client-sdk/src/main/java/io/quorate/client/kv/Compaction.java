package io.quorate.client.kv;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.RefusedException;
import io.quorate.client.placement.HistoryClient;
import io.quorate.client.placement.PlacementException;
import io.quorate.concurrent.Futures;
import io.quorate.proto.RefusalCode;
import java.util.concurrent.CompletableFuture;

/**
 * Requests compactions from PD and converts its errors to those of the client. Owned by
 * {@link QuorateClient}. Thread-safe.
 */
public record Compaction(HistoryClient history) {
  public CompletableFuture<Void> compact(long revision) {
    CompletableFuture<Void> done = history.compact(revision).thenAccept(compacted -> {});
    return done.exceptionallyCompose(failure -> {
      Throwable cause = Futures.cause(failure);
      if (!(cause instanceof PlacementException refused)) {
        return CompletableFuture.failedFuture(failure);
      }
      String message = String.valueOf(refused.getMessage());
      return switch (refused.code()) {
        case COMPACTED ->
          history
              .show()
              .thenCompose(shown -> CompletableFuture.failedFuture(
                  new RefusedException(RefusalCode.COMPACTED, message, shown.getCompacted())));
        // PD may have compacted although its response was lost. To report "not done" would be
        // wrong.
        case UNAVAILABLE ->
          CompletableFuture.failedFuture(
              new OutcomeUnknownException("the outcome of the compaction is unknown: " + message));
        default -> CompletableFuture.failedFuture(QuorateException.of(refused));
      };
    });
  }
}
