package io.quorate.lab.watch;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.bench.setup.Endpoints;
import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Watches and writes by etcd's API. Each watch has its own stream. Thread-safe. */
final class EtcdWatchTarget implements WatchTarget {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final EtcdStore writer;
  private final List<Endpoints> clients;

  EtcdWatchTarget(List<String> addresses, int connections) {
    this.writer = new EtcdStore(addresses, TIMEOUT);
    this.clients = IntStream.range(0, connections)
        .mapToObj(i -> Endpoints.plain(List.of(addresses.get(i % addresses.size())), TIMEOUT))
        .toList();
  }

  @Override
  public CompletableFuture<?> watch(
      int number, KeyRange range, Consumer<ByteBuffer> values, Consumer<Throwable> onEnd) {
    CompletableFuture<Void> created = new CompletableFuture<>();
    ClientCall.Listener<WatchResponse> listener = new ClientCall.Listener<>() {
      @Override
      public void onMessage(WatchResponse response) {
        if (response.getCanceled()) {
          onEnd.accept(new IllegalStateException("a watch was cancelled: " + response));
        }
        created.complete(null);
        response
            .getEventsList()
            .forEach(event -> values.accept(event.getKv().getValue().asReadOnlyByteBuffer()));
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        created.completeExceptionally(status.asRuntimeException());
        onEnd.accept(status.asRuntimeException());
      }
    };
    open(number, range, listener).request(Integer.MAX_VALUE);
    return created;
  }

  @Override
  public void stall(int number, KeyRange range) {
    open(number, range, new ClientCall.Listener<>() {}).request(1);
  }

  private ClientCall<?, ?> open(
      int number, KeyRange range, ClientCall.Listener<WatchResponse> listener) {
    ClientCall<WatchRequest, WatchResponse> call = clients
        .get(number % clients.size())
        .channel(0)
        .newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    call.start(listener, new Metadata());
    call.sendMessage(WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder()
            .setKey(range.start().toByteString())
            .setRangeEnd(range.end().toByteString()))
        .build());
    return call;
  }

  @Override
  public CompletableFuture<?> put(Bytes key, Bytes value) {
    return writer.put(key.unsafeArray(), value.unsafeArray());
  }

  @Override
  public void close() {
    writer.close();
    clients.forEach(Endpoints::close);
  }
}
