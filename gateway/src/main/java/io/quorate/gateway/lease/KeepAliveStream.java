package io.quorate.gateway.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * One stream of lease keep-alives. Several are processed at the same time, so that clients with
 * many leases do not wait for each one. Responses contain their lease id. Owned by its call.
 * Requests arrive on I/O threads and responses on the SDK's threads. This object's lock guards
 * both.
 */
final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
  /** Maximum number of concurrent keep-alives. Further ones wait in the transport. */
  private static final int IN_PROGRESS_MAX = 256;

  private final LongFunction<CompletableFuture<LeaseKeepAliveResponse>> renewal;
  private final ServerCallStreamObserver<LeaseKeepAliveResponse> responseObserver;

  @GuardedBy("this")
  private int inProgress;

  /** Responses after which no further request was read, since the client did not read. */
  @GuardedBy("this")
  private int unread;

  @GuardedBy("this")
  private boolean clientDone;

  @GuardedBy("this")
  private boolean over;

  KeepAliveStream(
      LongFunction<CompletableFuture<LeaseKeepAliveResponse>> renewal,
      ServerCallStreamObserver<LeaseKeepAliveResponse> responseObserver) {
    this.renewal = renewal;
    this.responseObserver = responseObserver;
    responseObserver.disableAutoRequest();
    responseObserver.setOnCancelHandler(this::cancelled);
    responseObserver.setOnReadyHandler(this::requestIfRead);
    responseObserver.request(IN_PROGRESS_MAX);
  }

  @Override
  public void onNext(LeaseKeepAliveRequest request) {
    synchronized (this) {
      inProgress++;
    }
    Futures.onComplete(renewal.apply(request.getID()), this::renewed);
  }

  private synchronized void renewed(LeaseKeepAliveResponse response, Throwable failure) {
    inProgress--;
    if (over) {
      return;
    }
    if (failure != null) {
      over = true;
      responseObserver.onError(EtcdErrors.of(failure));
      return;
    }
    responseObserver.onNext(response);
    unread++;
    requestIfRead();
    finishIfDone();
  }

  private synchronized void requestIfRead() {
    int more = unread;
    if (more > 0 && !over && responseObserver.isReady()) {
      unread = 0;
      responseObserver.request(more);
    }
  }

  @Override
  public synchronized void onCompleted() {
    clientDone = true;
    finishIfDone();
  }

  @GuardedBy("this")
  private void finishIfDone() {
    if (clientDone && inProgress == 0 && !over) {
      over = true;
      responseObserver.onCompleted();
    }
  }

  @Override
  public void onError(Throwable failure) {
    cancelled();
  }

  private synchronized void cancelled() {
    over = true;
  }
}
