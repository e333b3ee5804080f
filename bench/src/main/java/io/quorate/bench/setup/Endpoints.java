package io.quorate.bench.setup;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.cli.option.Passwords;
import io.quorate.client.migration.EtcdChannel;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.datamove.etcd.EtcdClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/**
 * One connection to each server of etcd's API. Requests use them in turns, and none is repeated.
 * Thread-safe.
 */
public final class Endpoints implements AutoCloseable {
  private final LongFunction<Channel> channels;
  private final Duration timeout;
  private final Runnable onClose;
  private final AtomicLong nextIndex = new AtomicLong();
  private volatile boolean closed;

  private Endpoints(LongFunction<Channel> channels, Duration timeout, Runnable onClose) {
    this.channels = channels;
    this.timeout = timeout;
    this.onClose = onClose;
  }

  /**
   * Connects without TLS and without a login.
   *
   * @param addresses host:port, with or without http://
   * @param timeout of each request
   */
  public static Endpoints plain(List<String> addresses, Duration timeout) {
    return over(
        addresses.stream()
            .<ManagedChannel>map(address -> Grpc.newChannelBuilder(
                    address.replaceFirst("^http://", ""), InsecureChannelCredentials.create())
                .directExecutor()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build())
            .toList(),
        timeout);
  }

  /** Uses these channels, and closes them at the end. */
  public static Endpoints over(List<ManagedChannel> channels, Duration timeout) {
    return new Endpoints(
        number -> connected(channels, number),
        timeout,
        () -> channels.forEach(ManagedChannel::shutdownNow));
  }

  private static Channel connected(List<ManagedChannel> channels, long number) {
    List<ManagedChannel> ready = channels.stream()
        .filter(
            channel -> channel.getState(/* requestConnection= */ true) == ConnectivityState.READY)
        .toList();
    List<ManagedChannel> usable = ready.isEmpty() ? channels : ready;
    return usable.get((int) (number % usable.size()));
  }

  /** Connects with the TLS settings and the timeout of the options, and logs their user in. */
  public static Endpoints of(String addresses, ConnectionOptions options) {
    if (!options.namespace().isEmpty()) {
      throw new IllegalArgumentException("etcd's API selects a namespace by its port or by --user"
          + " NAMESPACE/NAME: remove --namespace and QUORATE_NAMESPACE");
    }
    TransportConfig transport =
        options.transport().withIoThreads(1).withMaxMessageBytes(Integer.MAX_VALUE);
    if (transport.tls().isEmpty() && addresses.contains("https://")) {
      throw new IllegalArgumentException("'" + addresses + "' requires TLS: set --cacert");
    }
    Optional<EtcdClient.Login> login = Optional.of(options.login())
        .filter(user -> !user.isEmpty())
        .map(user ->
            new EtcdClient.Login(Passwords.name(user), Passwords.of(user, Passwords.Source.USER)));
    List<Endpoint> endpoints =
        new ArrayList<>(Endpoint.parseList(addresses.replaceAll("https?://", "")));
    List<EtcdClient> logins = new ArrayList<>();
    List<Channel> channels = new ArrayList<>();
    Runnable close = () -> logins.forEach(EtcdClient::close);
    try {
      for (int i = 0; i < endpoints.size(); i++) {
        // A channel begins with the first address, and turns to the next when its server fails.
        logins.add(new EtcdClient(new EtcdChannel(endpoints, transport), login));
        channels.add(logins.getLast().request(channel -> channel));
        Collections.rotate(endpoints, -1);
      }
    } catch (RuntimeException e) {
      close.run();
      throw e;
    }
    return new Endpoints(
        number -> channels.get((int) (number % channels.size())), options.timeout(), close);
  }

  /**
   * Returns the connection with this number, counted in a circle. Like etcd's client, avoids
   * servers that are down.
   */
  public Channel channel(long number) {
    return channels.apply(number);
  }

  /** Sends a request that has one response. The future completes on a thread of the connection. */
  public <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    CompletableFuture<A> result = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel(nextIndex.getAndIncrement()).newCall(method, options),
        request,
        new StreamObserver<>() {
          @Override
          public void onNext(A response) {
            result.complete(response);
          }

          @Override
          public void onError(Throwable failure) {
            result.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {}
        });
    return result;
  }

  public boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    onClose.run();
  }
}
