package io.quorate.client.relay;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/**
 * Makes the calls of a channel to a relay go on to the target. It must be the interceptor next to
 * the transport, so that the others see the real method. Thread-safe.
 *
 * @param target {@code host:port}
 */
public record RelayInterceptor(String target) implements ClientInterceptor {
  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    MethodDescriptor<Q, A> forward = method.toBuilder()
        .setFullMethodName(RelayProtocol.FORWARD.getFullMethodName())
        .build();
    return new RelayedCall<>(next.newCall(forward, options), method, target, next.authority());
  }

  /**
   * Is ready only when the relay has reached the target. Callers report a request that they have
   * not sent as certainly not done.
   */
  private static final class RelayedCall<Q, A> extends SimpleForwardingClientCall<Q, A> {
    private final MethodDescriptor<Q, A> method;
    private final String target;
    private final String relay;
    private volatile boolean connected;

    RelayedCall(ClientCall<Q, A> call, MethodDescriptor<Q, A> method, String target, String relay) {
      super(call);
      this.method = method;
      this.target = target;
      this.relay = relay;
    }

    @Override
    public boolean isReady() {
      return connected && super.isReady();
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
      headers.put(RelayProtocol.TARGET, target);
      headers.put(RelayProtocol.METHOD, method.getFullMethodName());
      super.start(new Responses(listener), headers);
    }

    private final class Responses extends SimpleForwardingClientCallListener<A> {
      Responses(Listener<A> listener) {
        super(listener);
      }

      @Override
      public void onHeaders(Metadata headers) {
        connected = true;
        super.onHeaders(headers);
        onReady();
      }

      @Override
      public void onReady() {
        if (connected && !method.getType().clientSendsOneMessage()) {
          super.onReady();
        }
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        boolean ofRelay = !trailers.containsKey(RelayProtocol.FORWARDED)
            && status.getCode() != Status.Code.CANCELLED
            && status.getCode() != Status.Code.DEADLINE_EXCEEDED;
        // The caller would take a refusal by the relay for a final answer of the target.
        super.onClose(
            ofRelay
                ? Status.UNAVAILABLE
                    .withDescription(
                        "relay " + relay + ": " + status.getCode() + " " + status.getDescription())
                    .withCause(status.getCause())
                : status,
            trailers);
      }
    }
  }
}
