package io.quorate.store.listen;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.auth.ProcessRefusal;
import io.quorate.client.transport.ListenerTls;
import io.quorate.trace.RequestTracer;
import io.quorate.trace.TracingInterceptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Creates the authentication interceptors of the ports, if the cluster has a key. Stateless. */
public final class AuthInterceptors {
  private static final Status NOT_OF_THE_CLUSTER = ProcessRefusal.NOT_A_PROCESS.status();

  private AuthInterceptors() {}

  /**
   * Returns the interceptors of a client port. They authenticate the caller; the services check its
   * permissions.
   */
  static List<ServerInterceptor> ofClients(Optional<ClusterKey> key, Optional<ListenerTls> tls) {
    boolean certificates = tls.map(ListenerTls::namesUsers).orElse(false);
    return key.map(known -> List.of(Callers.proving(known, certificates))).orElse(List.of());
  }

  /** The same with spans of the calls that their clients trace. */
  public static List<ServerInterceptor> ofClients(
      Optional<ClusterKey> key, Optional<ListenerTls> tls, RequestTracer tracer) {
    List<ServerInterceptor> all = new ArrayList<>(ofClients(key, tls));
    if (!tracer.equals(RequestTracer.NONE)) {
      all.add(new TracingInterceptor(tracer));
    }
    return all;
  }

  /** Returns the interceptors of a peer port, which accepts only processes of the cluster. */
  public static List<ServerInterceptor> ofPeers(Optional<ClusterKey> key) {
    return key.map(known -> List.of(
            new ProvisionalAccess(known),
            Callers.proving(known, /* certificates= */ false),
            new SystemOnly()))
        .orElse(List.of());
  }

  /** Refuses all callers that are not processes of the cluster. */
  private static final class SystemOnly implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      if (Callers.current().isSystem()) {
        return next.startCall(call, headers);
      }
      call.close(NOT_OF_THE_CLUSTER, new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }
}
