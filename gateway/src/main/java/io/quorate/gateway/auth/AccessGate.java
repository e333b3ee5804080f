package io.quorate.gateway.auth;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.auth.AuthError;
import io.quorate.auth.Callers;
import io.quorate.auth.Principal;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.WatchGrpc;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Passes a request to its service after a check of the caller's permissions. Two services are excluded: a watch stream
 * checks each watch itself, since a refusal does not end the stream, and PD checks the calls of the Auth service. Owned
 * by a gateway. Thread-safe.
 */
public final class AccessGate implements ServerInterceptor {
  private final Access access;

  public AccessGate(Access access) {
    this.access = access;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String service = String.valueOf(call.getMethodDescriptor().getServiceName());
    if (service.equals(WatchGrpc.SERVICE_NAME) || service.equals(AuthGrpc.SERVICE_NAME)) {
      return next.startCall(call, headers);
    }
    return new CheckedCall<>(call, Callers.current(), next.startCall(call, headers));
  }

  /** One call. Events that arrive during a check wait in their order. Thread-safe. */
  private final class CheckedCall<Q, A> extends ServerCall.Listener<Q> {
    private final ServerCall<Q, A> call;
    private final Principal principal;
    private final ServerCall.Listener<Q> service;
    private final Context context = Context.current();

    @GuardedBy("this")
    private final Deque<Runnable> later = new ArrayDeque<>();

    private boolean checking;

    @GuardedBy("this")
    private boolean over;

    CheckedCall(ServerCall<Q, A> call, Principal principal, ServerCall.Listener<Q> service) {
      this.call = call;
      this.principal = principal;
      this.service = service;
    }

    private synchronized void inOrder(Runnable step) {
      if (over) {
        return;
      }
      if (checking) {
        later.add(step);
      } else {
        step.run();
      }
    }

    @Override
    public void onMessage(Q message) {
      inOrder(() -> withPermissions(message));
    }

    private void withPermissions(Q message) {
      checking = true;
      CompletableFuture<Optional<AuthError>> refusal = access.refusal(principal, (Message) message);
      var unused = refusal.whenComplete((found, failure) -> checked(
          message,
          failure == null
              ? found.map(AuthError::status)
              : Optional.of(EtcdErrors.of(failure).getStatus())));
    }

    private synchronized void checked(Q message, Optional<Status> refusal) {
      checking = false;
      if (over) {
        return;
      }
      if (refusal.isPresent()) {
        refuse(refusal.get());
        return;
      }
      context.run(() -> service.onMessage(message));
      while (!checking && !over && !later.isEmpty()) {
        later.remove().run();
      }
    }

    @GuardedBy("this")
    private void refuse(Status why) {
      over = true;
      later.clear();
      call.close(why, new Metadata());
      service.onCancel();
    }

    @Override
    public void onHalfClose() {
      inOrder(() -> context.run(service::onHalfClose));
    }

    @Override
    public synchronized void onCancel() {
      if (!over) {
        over = true;
        later.clear();
        service.onCancel();
      }
    }

    @Override
    public synchronized void onComplete() {
      if (!over) {
        over = true;
        service.onComplete();
      }
    }

    @Override
    public void onReady() {
      inOrder(() -> context.run(service::onReady));
    }
  }
}
