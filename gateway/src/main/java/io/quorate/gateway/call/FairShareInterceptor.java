package io.quorate.gateway.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.admission.FairGate;
import io.quorate.admission.Ticket;
import io.quorate.auth.Callers;
import io.quorate.namespace.Tenants;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Starts calls in their client's turn, if {@link EtcdMethods} says so. All other calls pass. Owned
 * by a gateway. Thread-safe.
 */
public final class FairShareInterceptor implements ServerInterceptor {

  private final FairGate gate;
  private final Tenants tenants;
  private final Executor starts;

  /**
   * @param starts starts calls that have waited: the thread that makes room is inside another call
   */
  public FairShareInterceptor(FairGate gate, Tenants tenants, Executor starts) {
    this.gate = gate;
    this.tenants = tenants;
    this.starts = starts;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (EtcdMethods.of(call.getMethodDescriptor()).rate() != EtcdMethods.Rate.QUEUED) {
      return next.startCall(call, headers);
    }
    String client =
        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress from
            ? from.getHostString() + ":" + from.getPort()
            : "JSON";
    Counted<Q, A> counted = new Counted<>(call);
    return new QueuedCall<>(
        counted, tenants.of(Callers.current(), client), next.startCall(counted, headers));
  }

  /** Leaves the gate when the response is ready, however slowly the client reads it. */
  private final class Counted<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private volatile @Nullable Ticket ticket;
    private volatile long responseBytes;

    Counted(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    public void sendMessage(A message) {
      if (message instanceof MessageLite response) {
        responseBytes = response.getSerializedSize();
      }
      super.sendMessage(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      leave();
      super.close(status, trailers);
    }

    void leave() {
      Ticket held = ticket;
      if (held != null) {
        gate.leave(held, responseBytes);
      }
    }
  }

  /** Delays the end of the request, at which a service starts a unary call. */
  private final class QueuedCall<Q> extends SimpleForwardingServerCallListener<Q> {
    private final Counted<Q, ?> call;
    private final String tenant;
    private final Context context = Context.current();

    @GuardedBy("this")
    private long requestBytes;

    @GuardedBy("this")
    private boolean cancelled;

    QueuedCall(Counted<Q, ?> call, String tenant, ServerCall.Listener<Q> service) {
      super(service);
      this.call = call;
      this.tenant = tenant;
    }

    @Override
    public synchronized void onMessage(Q message) {
      requestBytes = ((MessageLite) message).getSerializedSize();
      super.onMessage(message);
    }

    @Override
    public synchronized void onHalfClose() {
      Ticket ticket = new Ticket(tenant, requestBytes);
      call.ticket = ticket;
      if (gate.tryEnter(ticket)) {
        super.onHalfClose();
      } else {
        gate.enqueue(ticket, () -> starts.execute(context.wrap(this::start)));
      }
    }

    private synchronized void start() {
      if (cancelled) {
        return;
      }
      try {
        super.onHalfClose();
      } catch (RuntimeException e) {
        // The transport does this for calls that it starts itself.
        call.close(Status.fromThrowable(e), new Metadata());
      }
    }

    @Override
    public synchronized void onCancel() {
      cancelled = true;
      call.leave();
      super.onCancel();
    }

    @Override
    public synchronized void onComplete() {
      cancelled = true;
      call.leave();
      super.onComplete();
    }
  }
}
