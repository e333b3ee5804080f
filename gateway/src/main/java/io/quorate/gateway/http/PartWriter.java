package io.quorate.gateway.http;

import com.google.protobuf.ByteString;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.gateway.large.Throttle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Writes a large message part by part, as fast as its client reads and the {@link Throttle} allows.
 * Thread-safe.
 */
final class PartWriter {
  /** Shared by all connections, since they share the processors. */
  private static final Throttle THROTTLE = new Throttle();

  /** A connection that takes nothing holds one slice, as much as gRPC buffers for any stream. */
  private static final int SLICE_BYTES = 32 << 10;

  private PartWriter() {}

  /**
   * Writes shared bytes, each slice when the one before has been written. Runs on the connection's
   * event loop.
   */
  static CompletableFuture<Void> write(ByteString bytes, Function<ByteBuf, ChannelFuture> write) {
    CompletableFuture<Void> written = new CompletableFuture<>();
    writeSlice(bytes, 0, write, written);
    return written;
  }

  private static void writeSlice(
      ByteString bytes,
      int from,
      Function<ByteBuf, ChannelFuture> write,
      CompletableFuture<Void> written) {
    int to = Math.min(bytes.size(), from + SLICE_BYTES);
    ChannelFuture slice =
        write.apply(Unpooled.wrappedBuffer(bytes.substring(from, to).toByteArray()));
    ChannelFutures.ignore(slice.addListener(result -> {
      if (!result.isSuccess()) {
        written.completeExceptionally(result.cause());
      } else if (to == bytes.size()) {
        written.complete(null);
      } else {
        // A task of its own lets the other connections of the loop take turns.
        slice.channel().eventLoop().execute(() -> writeSlice(bytes, to, write, written));
      }
    }));
  }

  /**
   * Writes a message and closes it. Reads a part only when the one before has been written to the
   * connection.
   *
   * @param next returns the bytes of the next part; runs on the message's executor
   * @param write writes bytes and flushes them; runs on {@code loop}
   * @return completes on {@code loop}
   */
  static CompletableFuture<Void> write(
      LargeMessage message,
      Supplier<ByteString> next,
      Executor loop,
      Function<ByteBuf, ChannelFuture> write) {
    CompletableFuture<Void> written = new CompletableFuture<>();
    writeNext(message, next, loop, write, written);
    return written.whenCompleteAsync((done, failure) -> message.close(), loop);
  }

  /**
   * Returns the number of bytes that {@link #write} would write, and rewinds the message. Closes
   * the message if that fails.
   *
   * @return completes on {@code loop}
   */
  static CompletableFuture<Long> measure(
      LargeMessage message, Supplier<ByteString> next, Executor loop) {
    CompletableFuture<Long> size = new CompletableFuture<>();
    measureNext(message, next, 0, size);
    return size.whenCompleteAsync(
        (bytes, failure) -> {
          if (failure == null) {
            message.rewind();
          } else {
            message.close();
          }
        },
        loop);
  }

  /** Each part is a task of its own, so that other messages get their turn. */
  private static void measureNext(
      LargeMessage message, Supplier<ByteString> next, long before, CompletableFuture<Long> size) {
    Futures.onComplete(
        CompletableFuture.completedFuture(next)
            .thenApplyAsync(bytes -> before + bytes.get().size(), message.executor()),
        (sum, failure) -> {
          if (failure != null) {
            size.completeExceptionally(failure);
          } else if (message.hasNext()) {
            measureNext(message, next, sum, size);
          } else {
            size.complete(sum);
          }
        });
  }

  private static void writeNext(
      LargeMessage message,
      Supplier<ByteString> next,
      Executor loop,
      Function<ByteBuf, ChannelFuture> write,
      CompletableFuture<Void> written) {
    // The future reports it if the executor has been shut down.
    Futures.ignore(CompletableFuture.completedFuture(next)
        .thenApplyAsync(
            bytes -> Unpooled.wrappedBuffer(bytes.get().toByteArray()), message.executor())
        .thenCompose(bytes -> THROTTLE.after(bytes.readableBytes()).thenApply(paid -> bytes))
        .thenAcceptAsync(
            bytes -> {
              ChannelFutures.ignore(write.apply(bytes).addListener(result -> {
                if (!result.isSuccess()) {
                  written.completeExceptionally(result.cause());
                } else if (message.hasNext()) {
                  writeNext(message, next, loop, write, written);
                } else {
                  written.complete(null);
                }
              }));
            },
            loop)
        .exceptionally(failure -> {
          written.completeExceptionally(failure);
          return null;
        }));
  }
}
