package io.quorate.client.transport;

import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.quorate.api.Internal;
import io.quorate.concurrent.Futures;

/**
 * Handles the futures of Netty, which are no {@code CompletableFuture}s. Stateless.
 *
 * @hidden
 */
@Internal
public final class ChannelFutures {
  private static final ChannelFutureListener LOG_FAILURE = done -> {
    if (!done.isSuccess()) {
      Futures.logIgnored(done.cause());
    }
  };

  private ChannelFutures() {}

  /** Logs the failure of an operation for which no caller waits, as {@link Futures#ignore} does. */
  @SuppressWarnings("FutureReturnValueIgnored") // It is the same future.
  public static void ignore(ChannelFuture future) {
    // A void promise accepts no listener; its failure goes to the pipeline.
    if (!future.isVoid()) {
      future.addListener(LOG_FAILURE);
    }
  }
}
