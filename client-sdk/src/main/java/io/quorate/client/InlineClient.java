package io.quorate.client;

import io.quorate.api.Internal;
import io.quorate.client.route.Route;
import io.quorate.client.route.UnreachableLeaders;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestLimits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * {@link QuorateClient} for callers that never block: the same requests, but their futures complete
 * on the client's I/O threads. This saves a thread switch per request. A callback that blocks
 * delays all requests to that store. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class InlineClient {
  private final QuorateClient client;

  public InlineClient(QuorateClient client) {
    this.client = client;
  }

  public UnreachableLeaders unreachableLeaders() {
    return client.unreachableLeaders();
  }

  /** Returns whether the known routes have one region for all the keys. */
  public boolean isInOneRegion(KeyRange keys) {
    Route route = client.regions().directory().table().find(keys.start());
    return route != null && route.region().range().contains(keys);
  }

  /** Loads the first routes, unless they are known. */
  public void loadRoutes() {
    Futures.ignore(client.regions().directory().load(Bytes.EMPTY));
  }

  public CompletableFuture<PutResult> put(Bytes key, Bytes value, PutOptions options) {
    return put(key, value, options, RequestContext.UNLIMITED);
  }

  /** Same, for a caller that may leave before the put is sent. */
  public CompletableFuture<PutResult> put(
      Bytes key, Bytes value, PutOptions options, RequestContext memory) {
    return client
        .operations()
        .execute(new TxnOp.Put(key, value, options), RequestOptions.INLINE, memory);
  }

  public CompletableFuture<DeleteResult> deleteRange(KeyRange range, DeleteOptions options) {
    return deleteRange(range, options, RequestContext.UNLIMITED);
  }

  /**
   * Same as {@link #deleteRange(KeyRange, DeleteOptions)}, with a memory limit for reads. If the
   * limit is exceeded, nothing is deleted.
   */
  public CompletableFuture<DeleteResult> deleteRange(
      KeyRange range, DeleteOptions options, RequestContext memory) {
    return client
        .operations()
        .execute(new TxnOp.Delete(range, options), RequestOptions.INLINE, memory);
  }

  public CompletableFuture<RangeResult> range(KeyRange range, RangeOptions options) {
    return range(range, options, RequestContext.UNLIMITED);
  }

  /** Same as {@link #range(KeyRange, RangeOptions)}, with a memory limit for the result. */
  public CompletableFuture<RangeResult> range(
      KeyRange range, RangeOptions options, RequestContext memory) {
    return client
        .operations()
        .execute(new TxnOp.Range(range, options), RequestOptions.INLINE, memory);
  }

  public TxnBuilder<CompletableFuture<TxnResult>> txn() {
    return txn(RequestContext.UNLIMITED);
  }

  /**
   * Same as {@link #txn()}, with a memory limit for reads over several regions. If the limit is
   * exceeded, nothing is written.
   */
  public TxnBuilder<CompletableFuture<TxnResult>> txn(RequestContext memory) {
    return new TxnBuilder<>((txn, timeout) -> client
        .operations()
        .execute(new TxnOp.Nested(txn), RequestOptions.INLINE.withTimeout(timeout), memory));
  }

  /** Returns the cluster's limits. They are current if they do not cover the needed ones. */
  public CompletableFuture<RequestLimits> limits(RequestLimits needed, Optional<Duration> timeout) {
    return client.regions().limits().get(needed, client.regions().deadlineNanos(timeout));
  }
}
