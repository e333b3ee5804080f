package io.quorate.server;

import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.IoThreads;
import io.quorate.client.transport.TransportConfig;
import io.quorate.proto.DescribeServerRequest;
import io.quorate.proto.MembersRequest;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerDiscoveryGrpc;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** Sends the requests of a starting server to the peer ports of others. Blocks. Not thread-safe. */
final class ServerQueries implements AutoCloseable {
  private static final long DEADLINE_SECONDS = 5;

  private final ChannelFactory channels;
  private final Map<String, ManagedChannel> open = new HashMap<>();
  private final Map<String, String> failures = new TreeMap<>();

  ServerQueries(ServerConfig config, IoThreads loop) {
    TransportConfig plain = TransportConfig.defaults().withShared(loop);
    channels = new ChannelFactory(
        config.store().security().outbound().map(plain::withTls).orElse(plain), "discovery");
  }

  /** Opens a channel that the caller may close. */
  ManagedChannel connect(String address) {
    return channels.open(Endpoint.parse(address)).channel();
  }

  Map<String, Future<ServerDescription>> describe(Collection<String> addresses) {
    return send(
        addresses,
        (channel, deadline) -> ServerDiscoveryGrpc.newFutureStub(channel)
            .withDeadline(deadline)
            .describe(DescribeServerRequest.getDefaultInstance()));
  }

  Map<String, Future<MembersResponse>> members(Collection<String> addresses) {
    return send(
        addresses,
        (channel, deadline) -> PlacementServiceGrpc.newFutureStub(channel)
            .withDeadline(deadline)
            .members(MembersRequest.getDefaultInstance()));
  }

  private <T> Map<String, Future<T>> send(
      Collection<String> addresses, BiFunction<ManagedChannel, Deadline, Future<T>> call) {
    failures.clear();
    Map<String, Future<T>> calls = new HashMap<>();
    for (String address : addresses) {
      ManagedChannel channel = open.computeIfAbsent(address, this::connect);
      channel.resetConnectBackoff();
      calls.put(address, call.apply(channel, Deadline.after(DEADLINE_SECONDS, TimeUnit.SECONDS)));
    }
    return calls;
  }

  /** Waits for the calls, and returns the responses by address. */
  <T> Map<String, T> responses(Map<String, Future<T>> calls) {
    Map<String, T> responses = new TreeMap<>();
    calls.forEach((address, call) -> {
      try {
        responses.put(address, call.get());
      } catch (ExecutionException e) {
        failures.put(address, channels.explain(Status.fromThrowable(e)));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    });
    return responses;
  }

  /** Returns the causes of the failed calls of the last round, by address. */
  Map<String, String> failures() {
    return new TreeMap<>(failures);
  }

  @Override
  public void close() {
    channels.close();
  }
}
