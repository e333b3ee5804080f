package io.quorate.soak.member;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.soak.time.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Calls etcd's API and pages at the addresses of the machines. Thread-safe; blocks. */
final class EtcdEndpoints implements AutoCloseable {
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(5);

  private final Machines machines;
  private final ChannelFactory factory =
      new ChannelFactory(TransportConfig.defaults(), "soak-etcd");
  private final Map<Integer, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  EtcdEndpoints(Machines machines) {
    this.machines = machines;
  }

  KVGrpc.KVBlockingStub kv(int address, Duration timeout) {
    return KVGrpc.newBlockingStub(channel(address))
        .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  KVGrpc.KVStub asyncKv(int address, Duration timeout) {
    return KVGrpc.newStub(channel(address))
        .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns the id of the member that leads PD; 0 if there is none. */
  long leader(int address) {
    return MaintenanceGrpc.newBlockingStub(channel(address))
        .withDeadlineAfter(PAGE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .status(StatusRequest.getDefaultInstance())
        .getLeader();
  }

  ClusterGrpc.ClusterBlockingStub cluster(int address, Duration timeout) {
    return ClusterGrpc.newBlockingStub(channel(address))
        .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private ManagedChannel channel(int address) {
    ManagedChannel channel = channels.computeIfAbsent(
        address,
        any -> factory.open(Endpoint.parse(machines.clientAddress(address))).channel());
    channel.resetConnectBackoff();
    return channel;
  }

  /** Returns whether a page responds with 200. */
  boolean passes(int address, String page) {
    return read(address, page).isPresent();
  }

  /** Returns the text of a page that responds with 200. */
  Optional<String> read(int address, String page) {
    try {
      HttpRequest request = HttpRequest.newBuilder(
              URI.create("http://" + machines.clientAddress(address) + page))
          .timeout(PAGE_TIMEOUT)
          .build();
      return Optional.of(http.send(request, HttpResponse.BodyHandlers.ofString()))
          .filter(response -> response.statusCode() == 200)
          .map(HttpResponse::body);
    } catch (IOException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /** Repeats a call until it succeeds, and throws its last failure after the timeout. */
  static <T> T retry(Supplier<T> call, Duration timeout) {
    return Waits.retry(
        () -> {
          try {
            return call.get();
          } catch (StatusRuntimeException e) {
            throw new CompletionException(e);
          }
        },
        timeout);
  }

  @Override
  public void close() {
    factory.close();
  }
}
