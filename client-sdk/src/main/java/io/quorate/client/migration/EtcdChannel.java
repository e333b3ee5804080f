package io.quorate.client.migration;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.LoopChannel;
import io.quorate.client.transport.TransportConfig;
import io.quorate.model.KeepAlive;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A channel to an etcd cluster. Uses one member until a call to it fails as unavailable, and then
 * the next one. Does not repeat calls. Thread-safe.
 */
public class EtcdChannel extends Channel implements AutoCloseable {
  /** etcd closes connections with probes more often than every five seconds. */
  private static final KeepAlive KEEP_ALIVE =
      new KeepAlive(Duration.ofSeconds(10), Duration.ofSeconds(5));

  private final ChannelFactory factory;
  private final List<LoopChannel> members;
  private final AtomicInteger current = new AtomicInteger();

  public EtcdChannel(List<Endpoint> endpoints, TransportConfig transport) {
    this.factory = new ChannelFactory(transport.withKeepAlive(KEEP_ALIVE), "etcd-client");
    this.members = endpoints.stream().map(factory::open).toList();
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    int used = current.get();
    ClientCall<Q, R> call = members.get(used).channel().newCall(method, options);
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                if (status.getCode() == Status.Code.UNAVAILABLE) {
                  // Several calls may fail together: only the first one moves on.
                  current.compareAndSet(used, (used + 1) % members.size());
                }
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }

  @Override
  public String authority() {
    return members.get(current.get()).channel().authority();
  }

  @Override
  public void close() {
    factory.close();
  }
}
