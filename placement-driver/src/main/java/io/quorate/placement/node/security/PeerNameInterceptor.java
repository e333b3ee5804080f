package io.quorate.placement.node.security;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.auth.CertificateNames;
import java.util.Set;

/**
 * Admits the requests of cluster processes only from certificates with an allowed common name. The
 * TLS handshake cannot check this, because clients use the same port. Thread-safe.
 */
public final class PeerNameInterceptor implements ServerInterceptor {
  private static final Status NOT_ALLOWED = Status.UNAUTHENTICATED.withDescription(
      "only cluster processes may send this request: the common name of the certificate is not in the placement driver's --peer-cert-allowed-cn");

  private final Set<String> allowed;

  public PeerNameInterceptor(Set<String> allowed) {
    this.allowed = Set.copyOf(allowed);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (PlacementAuthInterceptor.isForClusterProcesses(call.getMethodDescriptor())
        && CertificateNames.commonName(call).filter(allowed::contains).isEmpty()) {
      call.close(NOT_ALLOWED, new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return next.startCall(call, headers);
  }
}
