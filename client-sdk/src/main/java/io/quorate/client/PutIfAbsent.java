package io.quorate.client;

import io.quorate.api.Internal;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.proto.RefusalCode;
import java.util.concurrent.CompletableFuture;

/**
 * Creates a key unless it exists, also with the largest value that a put accepts. Stateless.
 *
 * @hidden
 */
@Internal
public final class PutIfAbsent {
  private PutIfAbsent() {}

  /**
   * Returns whether the key was created. A value that leaves no room for the condition is put right
   * after a read.
   */
  public static CompletableFuture<Boolean> put(
      KvClient client, Bytes key, Bytes value, PutOptions options) {
    return client
        .txn()
        .when(Compare.absent(key))
        .then(TxnOp.put(key, value, options))
        .commit()
        .thenApply(TxnResult::succeeded)
        .exceptionallyCompose(failure -> Futures.cause(failure) instanceof RefusedException refused
                && refused.code() == RefusalCode.REQUEST_TOO_LARGE
            ? client
                .get(key)
                .thenCompose(found -> found.isPresent()
                    ? CompletableFuture.completedFuture(false)
                    : client.put(key, value, options).thenApply(done -> true))
            : CompletableFuture.failedFuture(failure));
  }
}
