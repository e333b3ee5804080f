package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.concurrent.CompletableFuture;

/**
 * Passes everything on to another client. A subclass overrides {@link #execute(Operation,
 * RequestOptions)} to count, log or fail operations. For a blocking caller the future completes on
 * an I/O thread, so its dependents must not block.
 */
@Api
public abstract class ForwardingClient implements KvClient {
  private final KvClient delegate;

  protected ForwardingClient(KvClient delegate) {
    this.delegate = delegate;
  }

  @Override
  public <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options) {
    return delegate.execute(operation, options);
  }

  @Override
  public WatchSubscription watch(
      KeyRange range, WatchOptions options, WatchListener listener, long demand) {
    return delegate.watch(range, options, listener, demand);
  }

  @Override
  public final QuorateClient base() {
    return delegate.base();
  }

  @Override
  public final Bytes prefix() {
    return delegate.prefix();
  }
}
