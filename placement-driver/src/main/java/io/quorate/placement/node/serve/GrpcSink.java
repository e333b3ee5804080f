package io.quorate.placement.node.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.placement.registry.ReplySink;

/**
 * The sending side of a gRPC stream. Thread-safe, unlike gRPC's observer. It reads the next message
 * only while the receiver keeps up, so the memory for a client that never reads is bounded.
 *
 * @param <T> type of the sent messages
 */
class GrpcSink<T> implements ReplySink<T> {
  private final ServerCallStreamObserver<T> out;

  @GuardedBy("this")
  private boolean closed;

  @GuardedBy("this")
  private boolean owesRequest;

  /** Must be called within the service method, before it returns. */
  GrpcSink(ServerCallStreamObserver<T> out) {
    this.out = out;
    out.setOnCancelHandler(this::cancelled);
    out.setOnReadyHandler(this::ready);
  }

  /** Switches to explicit requests for messages. Only for bidirectional streams. */
  final void readUnderBackPressure() {
    out.disableAutoRequest();
    out.request(1);
  }

  /**
   * Must be called after each received message. Requests the next one when the receiver keeps up.
   */
  final void requestNext() {
    synchronized (this) {
      if (!out.isReady()) {
        owesRequest = true;
        return;
      }
    }
    out.request(1);
  }

  @Override
  public synchronized void send(T message) {
    if (!closed) {
      out.onNext(message);
    }
  }

  @Override
  public final synchronized void complete() {
    if (!closed) {
      closed = true;
      out.onCompleted();
    }
  }

  /** Called when the stream is cancelled. */
  protected void onGone() {}

  final void cancelled() {
    synchronized (this) {
      closed = true;
    }
    onGone();
  }

  private void ready() {
    boolean owed;
    synchronized (this) {
      owed = owesRequest;
      owesRequest = false;
    }
    if (owed) {
      out.request(1);
    }
  }
}
