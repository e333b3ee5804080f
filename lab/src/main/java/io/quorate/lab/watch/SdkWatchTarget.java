package io.quorate.lab.watch;

import io.quorate.client.QuorateClient;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchOptions;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Watches and writes with the SDK. Thread-safe. */
record SdkWatchTarget(QuorateClient writer, List<QuorateClient> clients, WatchOptions options)
    implements WatchTarget {
  @Override
  public CompletableFuture<?> watch(
      int number, KeyRange range, Consumer<ByteBuffer> values, Consumer<Throwable> onEnd) {
    Watch watch = client(number)
        .watch(
            range,
            options,
            update -> update
                .events()
                .forEach(event -> values.accept(event.kv().value().asReadOnlyBuffer())));
    Futures.onComplete(watch.done(), (closed, failure) -> {
      if (failure != null) {
        onEnd.accept(failure);
      }
    });
    return watch.started();
  }

  @Override
  public void stall(int number, KeyRange range) {
    client(number).watch(range, options, update -> {}, /* demand= */ 1);
  }

  private QuorateClient client(int number) {
    return clients.get(number % clients.size());
  }

  @Override
  public CompletableFuture<?> put(Bytes key, Bytes value) {
    return writer.put(key, value);
  }

  @Override
  public void close() {
    writer.close();
    clients.forEach(QuorateClient::close);
  }
}
