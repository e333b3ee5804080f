package io.quorate.placement.node.security;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.auth.Callers;
import io.quorate.auth.Principal;
import io.quorate.namespace.Selection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes a line for each request that changed the cluster, or tried to: who, from where, what and
 * with which result. Thread-safe.
 */
public final class AuditInterceptor implements ServerInterceptor {
  private final Consumer<String> log;

  public AuditInterceptor(Consumer<String> log) {
    this.log = log;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String method = call.getMethodDescriptor().getFullMethodName();
    if (!AuditText.mayChange(method)) {
      return next.startCall(call, headers);
    }
    Audited<Q, A> audited = new Audited<>(call, method, Callers.current());
    return new SimpleForwardingServerCallListener<>(next.startCall(audited, headers)) {
      @Override
      public void onMessage(Q message) {
        audited.request = message;
        super.onMessage(message);
      }
    };
  }

  /** One call, which has one request and one response. */
  private final class Audited<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final String method;
    private final Principal principal;
    private final Selection selection = Selection.current();
    private volatile @Nullable Q request;

    Audited(ServerCall<Q, A> call, String method, Principal principal) {
      super(call);
      this.method = method;
      this.principal = principal;
    }

    @Override
    public void sendMessage(A response) {
      if (request instanceof Message request && response instanceof Message reply) {
        String from = String.valueOf(getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        AuditText.of(method, principal, from.replaceFirst("^/", ""), request, reply)
            .map(line -> line + selection.logFields())
            .ifPresent(log);
      }
      super.sendMessage(response);
    }
  }
}
