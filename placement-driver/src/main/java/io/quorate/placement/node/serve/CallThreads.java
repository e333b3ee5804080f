package io.quorate.placement.node.serve;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.RaftTransportGrpc;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the calls of PD from the connection's event loop to PD's threads. Raft messages and
 * revision requests stay on the event loop, because they are short and frequent. Thread-safe.
 */
public final class CallThreads implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(CallThreads.class);
  private static final String ORACLE = PlacementServiceGrpc.getOracleMethod().getFullMethodName();

  private final Executor threads;

  public CallThreads(Executor threads) {
    this.threads = threads;
  }

  public static boolean staysOnEventLoop(MethodDescriptor<?, ?> method) {
    return method.getFullMethodName().equals(ORACLE)
        || RaftTransportGrpc.SERVICE_NAME.equals(method.getServiceName());
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (staysOnEventLoop(call.getMethodDescriptor())) {
      return next.startCall(call, headers);
    }
    MovedListener<Q> moved = new MovedListener<>(call);
    moved.submit(() -> moved.service = next.startCall(call, headers));
    return moved;
  }

  /**
   * Delivers the events of one call in order. The service requests one message at a time, which
   * bounds the queue.
   */
  private final class MovedListener<Q> extends ServerCall.Listener<Q> {
    private final ServerCall<Q, ?> call;
    private final Context context = Context.current();
    private final SynchronizationContext events =
        new SynchronizationContext((thread, failure) -> fail(failure));

    /** Confined to {@link #events}. */
    private ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};

    MovedListener(ServerCall<Q, ?> call) {
      this.call = call;
    }

    void submit(Runnable event) {
      events.executeLater(context.wrap(event));
      try {
        threads.execute(events::drain);
      } catch (RejectedExecutionException stopped) {
        close(Status.UNAVAILABLE.withDescription("this placement driver has stopped; retry"));
      }
    }

    private void fail(Throwable failure) {
      if (!call.isCancelled()) {
        LOG.warn(
            "PD call failed: method={}", call.getMethodDescriptor().getFullMethodName(), failure);
      }
      close(Status.fromThrowable(failure));
    }

    private void close(Status status) {
      try {
        call.close(status, new Metadata());
      } catch (IllegalStateException alreadyClosed) {
        LOG.debug("PD call was already closed: status={}", status);
      }
    }

    @Override
    public void onMessage(Q message) {
      submit(() -> service.onMessage(message));
    }

    @Override
    public void onHalfClose() {
      submit(() -> service.onHalfClose());
    }

    @Override
    public void onCancel() {
      submit(() -> service.onCancel());
    }

    @Override
    public void onComplete() {
      submit(() -> service.onComplete());
    }

    @Override
    public void onReady() {
      submit(() -> service.onReady());
    }
  }
}
