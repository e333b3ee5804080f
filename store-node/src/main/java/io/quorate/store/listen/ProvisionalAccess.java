package io.quorate.store.listen;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.auth.ProvisionalKey;
import io.quorate.gateway.http.ClientConnection;

/**
 * Lets a peer port treat every caller as a cluster process while its {@link ProvisionalKey} is
 * unconfirmed, as a port without a key does. Once the key is confirmed, such a caller loses its
 * connection at its next message. Thread-safe.
 */
public record ProvisionalAccess(ClusterKey key) implements ServerInterceptor {
  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String token = headers.get(Callers.TOKEN);
    if (!ProvisionalKey.isUnconfirmed(key)
        || (token != null && key.tokens().verify(token).caller().isSystem())) {
      return next.startCall(call, headers);
    }
    headers.discardAll(Callers.TOKEN);
    headers.put(Callers.TOKEN, Callers.systemToken(key));
    ServerCall<Q, A> watched = new SimpleForwardingServerCall<>(call) {
      @Override
      public void sendMessage(A message) {
        if (mayContinue(call)) {
          super.sendMessage(message);
        }
      }
    };
    return new SimpleForwardingServerCallListener<>(next.startCall(watched, headers)) {
      @Override
      public void onMessage(Q message) {
        if (mayContinue(call)) {
          super.onMessage(message);
        }
      }
    };
  }

  private boolean mayContinue(ServerCall<?, ?> call) {
    if (ProvisionalKey.isUnconfirmed(key)) {
      return true;
    }
    ClientConnection.close(call);
    return false;
  }
}
