package io.quorate.client;

import io.quorate.api.Internal;
import io.quorate.client.call.CallResults;
import io.quorate.client.txn.UpdateQueue;
import io.quorate.model.Bytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;

/**
 * Finds the client behind a {@link KvClient}. A test double has none. Stateless.
 *
 * @hidden
 */
@Internal
public final class BaseClient {
  private BaseClient() {}

  public static Optional<QuorateClient> of(KvClient client) {
    try {
      return Optional.of(client.base());
    } catch (UnsupportedOperationException testDouble) {
      return Optional.empty();
    }
  }

  public static Executor callbacks(KvClient client) {
    return of(client).map(QuorateClient::callbackExecutor).orElseGet(ForkJoinPool::commonPool);
  }

  /** Takes a place among the updates of a key, which all views of a client share. */
  public static UpdateQueue.Place enterUpdates(KvClient client, Bytes key) {
    return of(client)
        .map(base -> base.updates().enter(client.prefix().concat(key)))
        .orElseGet(() -> new UpdateQueue.Place() {});
  }

  /** Waits until a watch has started, for at most the request timeout. */
  public static void awaitStart(KvClient client, CompletableFuture<Long> started) {
    CallResults.await(of(client).map(base -> base.withinTimeout(started)).orElse(started), false);
  }
}
