package io.quorate.gateway.maintenance;

import com.google.protobuf.ByteString;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.health.ProcessHealth;
import io.quorate.health.ProcessHealth.Condition;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.RangeRequest;
import java.util.function.Supplier;

/**
 * Makes {@code etcdctl endpoint health} fail while the process is starting. That command only reads
 * the key {@code health}, and accepts a missing permission. A new store could serve the read from
 * other stores, and would look like a full member. Other keys are served. Thread-safe.
 */
public final class EndpointHealthGate implements ServerInterceptor {
  private static final ByteString PROBE_KEY = ByteString.copyFromUtf8("health");
  private static final String RANGE = KVGrpc.getRangeMethod().getFullMethodName();

  private final Supplier<ProcessHealth> health;
  private volatile boolean started;

  public EndpointHealthGate(Supplier<ProcessHealth> health) {
    this.health = health;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    ServerCall.Listener<Q> service = next.startCall(call, headers);
    if (started || !call.getMethodDescriptor().getFullMethodName().equals(RANGE)) {
      return service;
    }
    String pending = health.get().reason(Condition.STARTING);
    if (pending.isEmpty()) {
      started = true;
      return service;
    }
    return new SimpleForwardingServerCallListener<>(service) {
      private boolean refused;

      @Override
      public void onMessage(Q request) {
        refused = isProbe(request);
        if (refused) {
          call.close(
              Status.UNAVAILABLE.withDescription("quorate: not ready: " + pending), new Metadata());
        } else {
          super.onMessage(request);
        }
      }

      @Override
      public void onHalfClose() {
        if (!refused) {
          super.onHalfClose();
        }
      }
    };
  }

  private static boolean isProbe(Object request) {
    return request instanceof RangeRequest range
        && range.getKey().equals(PROBE_KEY)
        && range.getRangeEnd().isEmpty()
        && !range.getSerializable();
  }
}
