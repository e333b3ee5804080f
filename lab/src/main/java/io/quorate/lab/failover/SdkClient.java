package io.quorate.lab.failover;

import com.google.protobuf.ByteString;
import io.quorate.client.PutResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** The load's client of the SDK. Thread-safe. */
record SdkClient(QuorateClient client) implements LightLoad.Client {
  @Override
  public CompletableFuture<Long> put(ByteString key, ByteString value) {
    return client.put(Bytes.of(key), Bytes.of(value)).thenApply(PutResult::revision);
  }

  @Override
  public CompletableFuture<?> get(ByteString key) {
    return client.get(Bytes.of(key));
  }

  @Override
  public void watch(LongConsumer onEvent) {
    client.watch(
        KeyRange.prefix(Bytes.utf8(LightLoad.PREFIX)),
        WatchOptions.DEFAULT,
        update -> update.events().forEach(event -> onEvent.accept(event.revision())));
  }
}
