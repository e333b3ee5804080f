package io.quorate.placement.node.security;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.auth.ConnectionAccess;
import java.util.Optional;

/**
 * Admits the requests of stores and PD members only on connections that a peer port would accept.
 * Stateless.
 */
public final class PeerCertificateInterceptor implements ServerInterceptor {
  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Optional<Status> refusal = PlacementAuthInterceptor.isForPeers(call.getMethodDescriptor())
        ? ConnectionAccess.of(call.getAttributes()).refusalAsPeer()
        : Optional.empty();
    if (refusal.isPresent()) {
      call.close(refusal.get(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return next.startCall(call, headers);
  }
}
