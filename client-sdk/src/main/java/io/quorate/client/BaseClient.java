package io.quorate.client;

import io.quorate.api.Internal;
import java.util.Optional;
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
}
