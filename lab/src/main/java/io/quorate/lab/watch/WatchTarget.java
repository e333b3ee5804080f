package io.quorate.lab.watch;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The clients of one {@link FanOut}. Closing them ends their watches. */
interface WatchTarget extends AutoCloseable {
  /**
   * Opens a watch. The result completes when it is confirmed.
   *
   * @param number selects the client
   * @param values receives the value of each event
   */
  CompletableFuture<?> watch(
      int number, KeyRange range, Consumer<ByteBuffer> values, Consumer<Throwable> onEnd);

  /** Opens a watch that never consumes its events. */
  void stall(int number, KeyRange range);

  CompletableFuture<?> put(Bytes key, Bytes value);

  @Override
  void close();
}
