package io.quorate.client.recipe;

import io.quorate.client.Compare;
import io.quorate.client.KvClient;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.lease.Session;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Registry of service instances. An instance is listed as long as its session lives. The keys are
 * {@code name/service/instance}, with {@code %2F} for a slash of the instance and {@code %25} for a
 * percent sign. The keys of recipes with longer names are no instances. Thread-safe.
 */
public final class ServiceRegistry {
  private static final Bytes SLASH = Bytes.utf8("/");

  private final KvClient client;
  private final Bytes prefix;

  /** Same as {@link #ServiceRegistry(KvClient, Bytes)}. */
  public ServiceRegistry(QuorateClient client, Bytes name) {
    this((KvClient) client, name);
  }

  public ServiceRegistry(KvClient client, Bytes name) {
    this.client = client;
    this.prefix = name.concat(SLASH);
  }

  private Bytes service(String service) {
    if (service.isEmpty() || service.contains("/")) {
      throw new IllegalArgumentException(
          "a service has a name without slashes, not '" + service + "'");
    }
    return prefix.concat(Bytes.utf8(service)).concat(SLASH);
  }

  /**
   * Registers an instance. A second registration with the same name replaces the first, whose
   * ownership ends with {@link Loss#KEY_GONE}. So a restarted instance need not wait until its old
   * lease expires. If the future is cancelled or times out, the instance is removed again.
   *
   * @param value data of the instance, for example its address
   */
  public CompletableFuture<Held> register(
      Session session, String service, String instance, Bytes value) {
    if (instance.isEmpty()) {
      throw new IllegalArgumentException("an instance has a name");
    }
    Bytes key = service(service).concat(KeyNames.escaped(Bytes.utf8(instance)));
    CompletableFuture<Held> result = new CompletableFuture<>();
    Futures.onComplete(take(session, key, value), (held, failure) -> {
      if (failure != null) {
        result.completeExceptionally(IdempotentRetry.ofSession(failure, key));
      } else if (!result.complete(held)) {
        Futures.ignore(held.release());
      }
    });
    return result;
  }

  private CompletableFuture<Held> take(Session session, Bytes key, Bytes value) {
    PutOptions options = PutOptions.DEFAULT.withLease(session.id()).withPrevious();
    Bytes name = key.slice(prefix.length(), key.length());
    return whileAlive(session, () -> client.put(key, value, options))
        .thenCompose(put -> Registration.of(session, key, name, put)
            .map(begun -> CompletableFuture.completedFuture(
                Held.taken(client, session, key, put.revision(), begun)))
            .orElseGet(() -> whileAlive(session, () -> delete(key, put))
                .thenCompose(deleted -> take(session, key, value))));
  }

  /** Deletes the key that a put has written, and no later one of the same name. */
  private CompletableFuture<TxnResult> delete(Bytes key, PutResult put) {
    return client
        .txn()
        .when(Compare.createRevision(key, Compare.Relation.EQUAL, Registration.createRevision(put)))
        .then(TxnOp.delete(key))
        .commit();
  }

  private <T> CompletableFuture<T> whileAlive(
      Session session, Supplier<CompletableFuture<T>> request) {
    return IdempotentRetry.retryWhileTemporary(client, request, () -> !session.isLost());
  }

  /**
   * Changes the data of an instance. Fails with {@link LostException} and writes nothing if the
   * registration was lost.
   */
  public CompletableFuture<Void> update(Held registration, Bytes value) {
    return registration.write(client, value);
  }

  /** Returns the instances of a service as a copy that is kept up to date. */
  public CompletableFuture<CachedPrefix> instances(String service, CachedPrefix.Listener listener) {
    Bytes start = service(service);
    return CachedPrefix.open(
        client,
        KeyRange.prefix(start),
        kv -> KeyNames.hasEscaped(start, kv.key()),
        CachedPrefix.Limits.DEFAULT,
        listener);
  }
}
