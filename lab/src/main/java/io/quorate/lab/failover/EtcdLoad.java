package io.quorate.lab.failover;

import com.google.protobuf.ByteString;
import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Sends the light load by etcd's API. Thread-safe. */
record EtcdLoad(EtcdStore client) implements LightLoad.Client {
  @Override
  public CompletableFuture<Long> put(ByteString key, ByteString value) {
    return client.put(key.toByteArray(), value.toByteArray());
  }

  @Override
  public CompletableFuture<?> get(ByteString key) {
    return client.get(key.toByteArray());
  }

  @Override
  public void watch(LongConsumer onEvent) {
    client.watch(
        KeyRange.prefix(Bytes.utf8(LightLoad.PREFIX)),
        event -> onEvent.accept(event.getKv().getModRevision()));
  }
}
