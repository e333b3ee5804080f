package io.quorate.gateway.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.http.ClientConnection;
import io.quorate.memory.RequestMemory;
import io.quorate.model.RequestLimits;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the memory of unary calls, and refuses requests that do not fit. Streams are limited
 * by their flow control. Owned by a gateway. Thread-safe.
 */
public final class MemoryGate implements ServerInterceptor {
  /** Heap of a parsed operation of a transaction, which may take only two bytes of the request. */
  private static final long OPERATION_BYTES = 128;

  private final RequestMemory memory;

  public MemoryGate(RequestMemory memory) {
    this.memory = memory;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      return next.startCall(call, headers);
    }
    CallMemory held = new CallMemory(memory, ClientConnection.closer());
    Context context = held.context();
    boolean readsOnly = EtcdMethods.of(call.getMethodDescriptor()).readsOnly();
    ServerCall<Q, A> counted = new SimpleForwardingServerCall<>(call) {
      private volatile boolean refused;

      @Override
      public void sendMessage(A message) {
        if (message instanceof MessageLite response) {
          if (readsOnly) {
            refused = !held.trySend(response.getSerializedSize());
          } else {
            held.send(response.getSerializedSize());
          }
        }
        if (!refused) {
          super.sendMessage(message);
        }
      }

      @Override
      public void close(Status status, Metadata trailers) {
        super.close(refused ? EtcdErrors.of(held.exhausted()).getStatus() : status, trailers);
      }
    };

    return new Counted<>(call, held, Contexts.interceptCall(context, counted, headers, next));
  }

  /** No store accepts such a transaction, so it gets etcd's error instead of an advice to retry. */
  private static boolean isRefusedAtOnce(Object request) {
    return request instanceof TxnRequest txn
        && Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()))
            > RequestLimits.HIGHEST.txnOperations();
  }

  private static long operations(TxnRequest txn) {
    long count = txn.getCompareCount();
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (RequestOp operation : branch) {
        count += 1 + (operation.hasRequestTxn() ? operations(operation.getRequestTxn()) : 0);
      }
    }
    return count;
  }

  /**
   * Receives the events of one call. A request that waits for memory is delivered later, by another
   * thread.
   */
  private static final class Counted<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private final CallMemory held;

    // Guarded by this, as are the events that the service receives.
    @GuardedBy("this")
    private boolean waiting;

    @GuardedBy("this")
    private boolean halfClosed;

    Counted(ServerCall<Q, ?> call, CallMemory held, ServerCall.Listener<Q> service) {
      super(service);
      this.call = call;
      this.held = held;
    }

    @Override
    public synchronized void onMessage(Q message) {
      long bytes = ((MessageLite) message).getSerializedSize()
          + (message instanceof TxnRequest txn ? OPERATION_BYTES * operations(txn) : 0);
      if (isRefusedAtOnce(message) || held.takeRequest(bytes)) {
        super.onMessage(message);
        return;
      }
      waiting = true;
      // Use another thread than the one that released the memory, since that one may be inside
      // another call.
      Futures.onComplete(
          held.awaitRequest(bytes),
          ForkJoinPool.commonPool(),
          (granted, failure) -> deliver(message, failure));
    }

    private synchronized void deliver(Q message, @Nullable Throwable failure) {
      if (failure != null) {
        if (!held.isOver()) {
          call.close(EtcdErrors.of(failure).getStatus(), new Metadata());
        }
        return;
      }
      waiting = false;
      super.onMessage(message);
      if (halfClosed) {
        super.onHalfClose();
      }
    }

    @Override
    public synchronized void onHalfClose() {
      halfClosed = true;
      if (!waiting) {
        super.onHalfClose();
      }
    }

    @Override
    public synchronized void onComplete() {
      held.end();
      super.onComplete();
    }

    @Override
    public synchronized void onCancel() {
      held.end();
      super.onCancel();
    }
  }
}
