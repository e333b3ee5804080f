package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.auth.AuthLease;
import io.quorate.client.placement.NamespaceClient;
import io.quorate.client.placement.PlacementException;
import io.quorate.concurrent.Futures;
import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.ChangeNamespaceRequest;
import io.quorate.proto.NamespaceRoot;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.NamespaceStatus;
import io.quorate.proto.PlacementError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Creates, changes and drops namespaces, which needs root of {@code default}. Thread-safe. Refused
 * requests fail with {@link PlacementException} of code {@code INVALID}.
 */
@Api
public final class Namespaces {
  private static final int NAMED_KEYS = 10;

  private final QuorateClient client;
  private final Executor callbacks;
  private final NamespaceClient placement;

  Namespaces(QuorateClient client, Executor callbacks) {
    this.client = client;
    this.callbacks = callbacks;
    this.placement = client.placement().namespaces();
  }

  /** Creates an empty namespace without a quota and without a port. */
  public CompletableFuture<Void> create(String name) {
    return create(name, NamespaceSettings.getDefaultInstance());
  }

  /**
   * Creates an empty namespace. The first one is refused while a key begins with nine bytes
   * {@code ff}.
   */
  public CompletableFuture<Void> create(String name, NamespaceSettings settings) {
    return create(of(name).setCreate(settings));
  }

  /**
   * Creates an empty namespace that requires authentication from the start. The cluster must have a
   * key.
   */
  public CompletableFuture<Void> create(
      String name, NamespaceSettings settings, NamespaceRoot root) {
    return create(of(name).setCreate(settings).setRoot(root));
  }

  private CompletableFuture<Void> create(ChangeNamespaceRequest.Builder creation) {
    return client
        .range(
            KeyRange.prefix(NamespaceKeys.RESERVED),
            RangeOptions.DEFAULT.withLimit(NAMED_KEYS).withKeysOnly())
        .thenCompose(found -> {
          if (found.count() > 0) {
            throw refused(
                "namespaces reserve the keys that begin with nine bytes ff: delete or move "
                    + found.count() + " of them first: "
                    + found.kvs().stream().map(KeyValue::key).toList());
          }
          return change(creation);
        });
  }

  /**
   * Changes the settings that are present. Of {@code default}, only the quotas for its data can be
   * set.
   */
  public CompletableFuture<Void> set(String name, NamespaceSettings settings) {
    return change(of(name).setSet(settings));
  }

  /**
   * Refuses the users of a namespace, and ends their streams within a second. Its data stays, and
   * the operator still reaches it.
   */
  public CompletableFuture<Void> suspend(String name) {
    return set(name, NamespaceSettings.newBuilder().setSuspended(true).build());
  }

  /** Admits the users of a suspended namespace again. */
  public CompletableFuture<Void> resume(String name) {
    return set(name, NamespaceSettings.newBuilder().setSuspended(false).build());
  }

  /**
   * Renames a namespace. Its port, tokens and streams continue. Logins and certificates need the
   * new name.
   */
  public CompletableFuture<Void> rename(String name, String to) {
    return change(of(name).setRename(to));
  }

  /** Drops a namespace with its keys, leases and users. The stores free its space afterwards. */
  public CompletableFuture<Void> drop(String name) {
    return change(of(name).setDrop(true));
  }

  /**
   * Drops a namespace, and gives its name and settings to another one in the same step. That one is
   * compacted, so that etcd's clients list again. Clients of this SDK must be opened again.
   */
  public CompletableFuture<Void> replace(String name, String by) {
    return change(of(name).setReplaceBy(by))
        .thenCompose(done ->
            opened(name, System.nanoTime() + client.config().requestTimeout().toNanos()));
  }

  /** PD opens the namespace by itself, also after the deadline. */
  private CompletableFuture<Void> opened(String name, long deadline) {
    Executor later = CompletableFuture.delayedExecutor(
        AuthLease.ACK_AFTER.toMillis(), TimeUnit.MILLISECONDS, callbacks);
    return show(name)
        .thenComposeAsync(
            status -> status.getInfo().getOpening() && System.nanoTime() - deadline < 0
                ? opened(name, deadline)
                : CompletableFuture.completedFuture(null),
            later);
  }

  /** Returns all namespaces to root of {@code default}, and to any other user its own. */
  public CompletableFuture<List<NamespaceStatus>> list() {
    return list("");
  }

  private CompletableFuture<List<NamespaceStatus>> list(String name) {
    return publish(placement.list(name));
  }

  /** Returns one namespace; fails if {@link #list} would not contain it. */
  public CompletableFuture<NamespaceStatus> show(String name) {
    return list(name)
        .thenApply(found -> found.stream()
            .filter(status -> status.getInfo().getName().equals(name))
            .findFirst()
            .orElseThrow(() ->
                refused("namespace " + name + " does not exist, or this user may not use it")));
  }

  private CompletableFuture<Void> change(ChangeNamespaceRequest.Builder change) {
    return publish(placement.change(change));
  }

  private static ChangeNamespaceRequest.Builder of(String name) {
    return ChangeNamespaceRequest.newBuilder().setName(name);
  }

  private static PlacementException refused(String why) {
    return new PlacementException(PlacementError.Code.INVALID, why);
  }

  private <T> CompletableFuture<T> publish(CompletableFuture<T> direct) {
    return Futures.publish(direct, callbacks, Futures::cause);
  }
}
