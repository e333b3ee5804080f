package io.quorate.gateway.call;

import io.grpc.stub.StreamObserver;
import io.quorate.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Ends a call with its response, or with etcd's error. Stateless. The response is sent on the SDK's
 * callback threads.
 */
public final class UnaryResponder {
  private UnaryResponder() {}

  /**
   * Sends the result of an operation.
   *
   * @param work may throw the exceptions that its future may fail with
   */
  public static <A> void send(StreamObserver<A> to, Supplier<CompletableFuture<A>> work) {
    CompletableFuture<A> response;
    try {
      response = work.get();
    } catch (RuntimeException refused) {
      to.onError(EtcdErrors.of(refused));
      return;
    }
    Futures.onComplete(response, (value, failure) -> {
      if (failure == null) {
        to.onNext(value);
        to.onCompleted();
      } else {
        to.onError(EtcdErrors.of(failure));
      }
    });
  }
}
