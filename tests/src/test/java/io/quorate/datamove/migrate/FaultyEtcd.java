package io.quorate.datamove.migrate;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.client.migration.EtcdChannel;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.testing.EtcdProcess;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** A channel to etcd that changes or refuses unary calls as a test wants. */
final class FaultyEtcd extends EtcdChannel {
  /** Number of calls that are still to be refused as too many. */
  final AtomicInteger overloaded = new AtomicInteger();

  /** Methods that were called without the header that demands a leader. */
  final Set<String> withoutLeader = ConcurrentHashMap.newKeySet();

  /** Replaces each response. */
  volatile UnaryOperator<Object> responses = UnaryOperator.identity();

  FaultyEtcd(EtcdProcess etcd, int maxMessageBytes) {
    super(
        Endpoint.parseList(etcd.address()),
        TransportConfig.defaults().withMaxMessageBytes(maxMessageBytes));
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    boolean refuse = method.getType() == MethodDescriptor.MethodType.UNARY
        && overloaded.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    return new SimpleForwardingClientCall<>(super.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        if (!"true"
            .equals(headers.get(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER)))) {
          withoutLeader.add(method.getFullMethodName());
        }
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              @SuppressWarnings("unchecked")
              public void onMessage(R response) {
                super.onMessage((R) responses.apply(response));
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                super.onClose(
                    refuse
                        ? Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests")
                        : status,
                    trailers);
              }
            },
            headers);
      }
    };
  }
}
