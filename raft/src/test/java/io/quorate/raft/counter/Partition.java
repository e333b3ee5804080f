package io.quorate.raft.counter;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.proto.RaftTransportGrpc;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Drops all messages to and from isolated stores without closing their connections. Thread-safe.
 */
final class Partition {
  private final Set<ClientCall<?, ?>> downloads = ConcurrentHashMap.newKeySet();
  private final Set<Long> cut = ConcurrentHashMap.newKeySet();
  private final Map<Long, Long> droppedBytes = new ConcurrentHashMap<>();

  /** Returns the bytes of all dropped requests of a store. */
  long droppedBytes(long from) {
    return droppedBytes.getOrDefault(from, 0L);
  }

  void isolate(long store) {
    cut.add(store);
  }

  void reconnect(long store) {
    cut.remove(store);
  }

  /** Ends the streams of all running snapshot downloads. */
  void breakDownloads() {
    downloads.forEach(call -> call.cancel("broken by the test", null));
  }

  void heal() {
    cut.clear();
  }

  private boolean swallows(long from, long to) {
    return cut.contains(from) || cut.contains(to);
  }

  ClientInterceptor between(long from, long to) {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = new Call<>(next.newCall(method, options), from, to);
        if (method.equals(RaftTransportGrpc.getFetchSnapshotMethod())) {
          downloads.add(call);
        }
        return call;
      }
    };
  }

  private final class Call<Q, A> extends SimpleForwardingClientCall<Q, A> {
    private final long from;
    private final long to;

    Call(ClientCall<Q, A> call, long from, long to) {
      super(call);
      this.from = from;
      this.to = to;
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
      super.start(
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onMessage(A message) {
              if (swallows(to, from)) {
                request(1);
              } else {
                super.onMessage(message);
              }
            }
          },
          headers);
    }

    @Override
    public void sendMessage(Q message) {
      if (!swallows(from, to)) {
        super.sendMessage(message);
      } else if (message instanceof MessageLite frame) {
        droppedBytes.merge(from, (long) frame.getSerializedSize(), Long::sum);
      }
    }
  }
}
