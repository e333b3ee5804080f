package io.quorate.gateway.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Deadline;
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
import io.quorate.gateway.large.EncodedMessage;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.namespace.RateLimit;
import io.quorate.namespace.Tenants;
import io.quorate.proto.etcd.RangeRequest;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the calls of one namespace within its rate, and in the order of the gateway's fair queue.
 * A call above the rate waits, since etcd's clients do not retry a refusal. {@link EtcdMethods}
 * says which calls pass.
 *
 * <p>A write of one key names its flow to the store and waits in the store's fair queue instead.
 * Only what exceeds {@link #FORWARDED_BYTES_MAX} is held back here. Thread-safe.
 */
public final class AdmissionInterceptor implements ServerInterceptor {
  private static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  /** Memory of a waiting call beside its request. */
  private static final int CALL_BYTES = 1024;

  /** Memory of the writes in progress that have skipped the gateway's queue. */
  static final int FORWARDED_BYTES_MAX = 8 << 20;

  /** The name of a user may be long, and each request repeats it. */
  private static final int FLOW_LENGTH_MAX = 128;

  private final RateLimit limit = new RateLimit();
  private final LongSupplier rate;
  private final Semaphore waitingBytes;
  private final Semaphore forwardedBytes = new Semaphore(FORWARDED_BYTES_MAX);
  private final FairGate gate;
  private final Tenants tenants;
  private final Executor starts;

  /**
   * @param rate returns the current limit; 0: none
   * @param waitingBytesMax size of the requests that may wait for the rate; they hold shared memory
   * @param starts starts calls that have waited: the thread that admits one is inside another call
   */
  public AdmissionInterceptor(
      LongSupplier rate, long waitingBytesMax, FairGate gate, Tenants tenants, Executor starts) {
    this.rate = rate;
    this.waitingBytes = new Semaphore((int) Math.min(Integer.MAX_VALUE, waitingBytesMax));
    this.gate = gate;
    this.tenants = tenants;
    this.starts = starts;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    EtcdMethods.Rate kind = EtcdMethods.of(call.getMethodDescriptor()).rate();
    long perSecond = kind == EtcdMethods.Rate.FREE ? 0 : rate.getAsLong();
    String flow = kind == EtcdMethods.Rate.QUEUED ? flowOf(call) : null;
    if (perSecond == 0 && flow == null) {
      return next.startCall(call, headers);
    }
    Counted<Q, A> counted = new Counted<>(call, perSecond);
    return new Delayed<>(counted, flow, next.startCall(counted, headers));
  }

  private String flowOf(ServerCall<?, ?> call) {
    return tenants.of(
        Callers.current(),
        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress from
            ? from.getHostString() + ":" + from.getPort()
            : "JSON");
  }

  /**
   * Charges the response, and leaves the gate when it is ready, however slowly the client reads.
   */
  private final class Counted<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final long perSecond;
    private volatile boolean large;
    private volatile @Nullable Ticket ticket;
    private volatile long responseBytes;
    private final AtomicInteger forwarded = new AtomicInteger();

    Counted(ServerCall<Q, A> call, long perSecond) {
      super(call);
      this.perSecond = perSecond;
    }

    @Override
    public void sendMessage(A message) {
      if (message instanceof MessageLite response) {
        responseBytes = response.getSerializedSize();
      }
      if (perSecond > 0) {
        long bytes = switch (message) {
          case LargeMessage parts -> parts.size();
          case EncodedMessage encoded -> encoded.bytes().size();
          default -> responseBytes;
        };
        limit.charge(large, bytes, System.nanoTime());
      }
      super.sendMessage(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      leave();
      super.close(status, trailers);
    }

    void leave() {
      forwardedBytes.release(forwarded.getAndSet(0));
      Ticket held = ticket;
      if (held != null) {
        gate.leave(held, responseBytes);
      }
    }
  }

  /** Delays the end of the request, at which a service starts a unary call. */
  private final class Delayed<Q> extends SimpleForwardingServerCallListener<Q> {
    private final Counted<Q, ?> call;
    private final Context context = Context.current();

    /** Null if the call passes the fair queue. */
    private final @Nullable String flow;

    @GuardedBy("this")
    private int requestBytes;

    @GuardedBy("this")
    private boolean writesOneKey;

    @GuardedBy("this")
    private boolean ended;

    Delayed(Counted<Q, ?> call, @Nullable String flow, ServerCall.Listener<Q> service) {
      super(service);
      this.call = call;
      this.flow = flow;
    }

    @Override
    public synchronized void onMessage(Q message) {
      requestBytes = ((MessageLite) message).getSerializedSize();
      call.large = requestBytes >= RateLimit.TOKEN_BYTES
          || (message instanceof RangeRequest range && !range.getRangeEnd().isEmpty());
      writesOneKey = OneKeyWrites.contains(message);
      super.onMessage(message);
    }

    @Override
    public synchronized void onHalfClose() {
      if (call.perSecond == 0) {
        enter();
        return;
      }
      Deadline deadline = context.getDeadline();
      long left = deadline == null
          ? WAIT_NANOS_MAX
          : Math.min(WAIT_NANOS_MAX, deadline.timeRemaining(TimeUnit.NANOSECONDS));
      int held = requestBytes + CALL_BYTES;
      boolean mayWait = waitingBytes.tryAcquire(held);
      long wait = limit.reserve(
          call.perSecond, call.large, requestBytes, mayWait ? left : 0, System.nanoTime());
      if (wait == 0 || !mayWait) {
        waitingBytes.release(mayWait ? held : 0);
        enterOrRefuse(wait == 0);
      } else {
        CompletableFuture.delayedExecutor(Math.min(wait, left), TimeUnit.NANOSECONDS, starts)
            .execute(() -> {
              waitingBytes.release(held);
              resume(() -> enterOrRefuse(wait <= left));
            });
      }
    }

    private void enterOrRefuse(boolean withinRate) {
      if (withinRate) {
        enter();
      } else {
        call.close(EtcdErrors.TOO_MANY_REQUESTS, new Metadata());
      }
    }

    private synchronized void enter() {
      if (flow == null || forward(flow)) {
        super.onHalfClose();
        return;
      }
      Ticket ticket = new Ticket(flow, requestBytes);
      call.ticket = ticket;
      if (gate.tryEnter(ticket)) {
        super.onHalfClose();
      } else {
        gate.enqueue(ticket, () -> starts.execute(() -> resume(super::onHalfClose)));
      }
    }

    /** Leaves the call's share to the store if it can. Returns whether the call may start now. */
    private synchronized boolean forward(String name) {
      if (!writesOneKey) {
        return false;
      }
      CallMemory.current().setFlow(name.substring(0, Math.min(name.length(), FLOW_LENGTH_MAX)));
      int bytes = requestBytes + CALL_BYTES;
      if (!forwardedBytes.tryAcquire(bytes)) {
        return false;
      }
      call.forwarded.set(bytes);
      gate.count(new Ticket(name, requestBytes));
      return true;
    }

    /** Continues a call that has waited, unless it has ended meanwhile. */
    private synchronized void resume(Runnable step) {
      if (ended) {
        return;
      }
      try {
        context.run(step);
      } catch (RuntimeException e) {
        // The transport does this for calls that it starts itself.
        call.close(Status.fromThrowable(e), new Metadata());
      }
    }

    @Override
    public synchronized void onCancel() {
      ended = true;
      call.leave();
      super.onCancel();
    }

    @Override
    public synchronized void onComplete() {
      ended = true;
      call.leave();
      super.onComplete();
    }
  }
}
