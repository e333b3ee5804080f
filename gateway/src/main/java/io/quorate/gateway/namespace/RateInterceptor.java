package io.quorate.gateway.namespace;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.call.EtcdMethods;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.namespace.RateLimit;
import io.quorate.proto.etcd.RangeRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Delays the calls of one namespace that exceed its rate, since etcd's clients do not retry a
 * refusal. {@link EtcdMethods} says which calls are free. Thread-safe.
 */
public final class RateInterceptor implements ServerInterceptor {
  private static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  /** Memory of a waiting call beside its request. */
  private static final int CALL_BYTES = 1024;

  private final RateLimit limit = new RateLimit();
  private final LongSupplier rate;
  private final Semaphore waitingBytes;

  /**
   * @param rate returns the current limit; 0: none
   * @param waitingBytesMax size of the waiting requests from which further ones are refused; they
   *     hold shared memory
   */
  public RateInterceptor(LongSupplier rate, long waitingBytesMax) {
    this.rate = rate;
    this.waitingBytes = new Semaphore((int) Math.min(Integer.MAX_VALUE, waitingBytesMax));
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    long perSecond = rate.getAsLong();
    if (perSecond == 0
        || EtcdMethods.of(call.getMethodDescriptor()).rate() == EtcdMethods.Rate.FREE) {
      return next.startCall(call, headers);
    }
    Limited<Q, A> limited = new Limited<>(call, perSecond);
    return limited.listen(next.startCall(limited, headers));
  }

  private final class Limited<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final long perSecond;
    private final Context context = Context.current();

    private volatile boolean large;
    private volatile int bytes;
    private volatile boolean cancelled;

    Limited(ServerCall<Q, A> call, long perSecond) {
      super(call);
      this.perSecond = perSecond;
    }

    ServerCall.Listener<Q> listen(ServerCall.Listener<Q> service) {
      return new SimpleForwardingServerCallListener<>(service) {
        @Override
        public void onMessage(Q message) {
          bytes = ((MessageLite) message).getSerializedSize();
          large = bytes >= RateLimit.TOKEN_BYTES
              || (message instanceof RangeRequest range && !range.getRangeEnd().isEmpty());
          super.onMessage(message);
        }

        @Override
        public void onHalfClose() {
          // A service starts a unary call at this event.
          whenAdmitted(this::start);
        }

        private synchronized void start() {
          if (!cancelled) {
            super.onHalfClose();
          }
        }

        @Override
        public synchronized void onCancel() {
          cancelled = true;
          super.onCancel();
        }
      };
    }

    private void whenAdmitted(Runnable start) {
      io.grpc.Deadline deadline = context.getDeadline();
      long left = deadline == null
          ? WAIT_NANOS_MAX
          : Math.min(WAIT_NANOS_MAX, deadline.timeRemaining(TimeUnit.NANOSECONDS));
      int held = bytes + CALL_BYTES;
      boolean mayWait = waitingBytes.tryAcquire(held);
      long wait = limit.reserve(perSecond, large, bytes, mayWait ? left : 0, System.nanoTime());
      if (wait == 0 || !mayWait) {
        waitingBytes.release(mayWait ? held : 0);
        startOrRefuse(wait == 0, start);
      } else {
        CompletableFuture.delayedExecutor(
                Math.min(wait, left), TimeUnit.NANOSECONDS, ForkJoinPool.commonPool())
            .execute(context.wrap(() -> {
              waitingBytes.release(held);
              startOrRefuse(wait <= left, start);
            }));
      }
    }

    private void startOrRefuse(boolean reserved, Runnable start) {
      if (reserved) {
        start.run();
      } else if (!cancelled) {
        close(EtcdErrors.TOO_MANY_REQUESTS, new Metadata());
      }
    }

    @Override
    public void sendMessage(A message) {
      limit.charge(
          large,
          message instanceof LargeMessage parts
              ? parts.size()
              : ((MessageLite) message).getSerializedSize(),
          System.nanoTime());
      super.sendMessage(message);
    }
  }
}
