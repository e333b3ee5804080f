package io.quorate.bench.setup;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** One connection to each server of etcd's API. Requests use them in turns. Thread-safe. */
public final class Endpoints implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 60;

  private final List<ManagedChannel> channels;
  private final AtomicLong nextIndex = new AtomicLong();

  /** @param addresses host:port, with or without http:// */
  public Endpoints(List<String> addresses) {
    channels = addresses.stream()
        .map(address -> Grpc.newChannelBuilder(
                address.replaceFirst("^http://", ""), InsecureChannelCredentials.create())
            .directExecutor()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build())
        .toList();
  }

  /**
   * Returns the connection with this number, counted in a circle. Like etcd's client, skips servers
   * that are not connected.
   */
  public ManagedChannel channel(long number) {
    List<ManagedChannel> ready = channels.stream()
        .filter(
            channel -> channel.getState(/* requestConnection= */ true) == ConnectivityState.READY)
        .toList();
    List<ManagedChannel> usable = ready.isEmpty() ? channels : ready;
    return usable.get((int) (number % usable.size()));
  }

  /** Sends a request. The future completes on the connection's event loop. */
  public <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    return UnaryCall.send(channel(nextIndex.getAndIncrement()).newCall(method, options), request);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
