package io.quorate.gateway.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.proto.etcd.election.ElectionGrpc;
import io.quorate.proto.etcd.lock.LockGrpc;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks streams and calls that wait in a queue, and ends them with UNAVAILABLE when the process
 * stops. etcd's clients then continue at another endpoint. gRPC itself would send CANCELLED, after
 * which they give up. Owned by a gateway. Thread-safe.
 */
public final class LongLivedCallInterceptor implements ServerInterceptor {
  private final Set<EndableCall<?, ?>> calls = ConcurrentHashMap.newKeySet();
  private volatile boolean over;

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String service = String.valueOf(call.getMethodDescriptor().getServiceName());
    boolean waits =
        service.equals(LockGrpc.SERVICE_NAME) || service.equals(ElectionGrpc.SERVICE_NAME);
    if (call.getMethodDescriptor().getType().serverSendsOneMessage() && !waits) {
      return next.startCall(call, headers);
    }
    EndableCall<Q, A> endable = new EndableCall<>(call);
    calls.add(endable);
    ServerCall.Listener<Q> listener =
        endable.listen(next.startCall(endable, headers), () -> calls.remove(endable));
    if (over) {
      endable.end(EtcdErrors.STOPPED);
    }
    return listener;
  }

  public int open() {
    return calls.size();
  }

  /** Ends all tracked calls, and all later ones immediately. */
  public void end() {
    over = true;
    calls.forEach(call -> {
      calls.remove(call);
      call.end(EtcdErrors.STOPPED);
    });
  }
}
