package io.quorate.raft.transport;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.proto.SnapshotPiece;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The response stream of a snapshot download. gRPC's thread creates it, and the sending thread uses
 * it.
 */
final class SnapshotResponse implements SnapshotOutput {
  private static final long STALL_SECONDS = 30;

  private final ServerCallStreamObserver<SnapshotPiece> response;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  private final Consumer<SnapshotResponse> onEnd;
  private volatile boolean replaced;

  SnapshotResponse(
      ServerCallStreamObserver<SnapshotPiece> response, Consumer<SnapshotResponse> onEnd) {
    this.onEnd = onEnd;
    this.response = response;
    response.setOnReadyHandler(this::wake);
    response.setOnCancelHandler(this::wake);
  }

  /** Frees the sending thread, since the receiver has given this connection up. */
  void replace() {
    replaced = true;
    wake();
  }

  private boolean isDisconnected() {
    return replaced || response.isCancelled();
  }

  private void wake() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void send(SnapshotPiece piece) throws InterruptedException {
    lock.lock();
    try {
      long left = TimeUnit.SECONDS.toNanos(STALL_SECONDS);
      while (!response.isReady() && !isDisconnected()) {
        if (left <= 0) {
          throw new IllegalStateException("snapshot receiver timed out");
        }
        left = changed.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
    if (isDisconnected()) {
      throw new IllegalStateException("snapshot receiver disconnected");
    }
    response.onNext(piece);
  }

  @Override
  public void end() {
    onEnd.accept(this);
    response.onCompleted();
  }

  @Override
  public void refuse(String reason) {
    onEnd.accept(this);
    if (!response.isCancelled()) {
      response.onError(Status.UNAVAILABLE.withDescription(reason).asRuntimeException());
    }
  }
}
