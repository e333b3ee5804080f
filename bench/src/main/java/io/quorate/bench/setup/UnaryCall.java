package io.quorate.bench.setup;

import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Converts a unary gRPC call to a future. Stateless. */
public final class UnaryCall {
  private UnaryCall() {}

  /** Sends the request. The future completes on the executor of the call's channel. */
  public static <Q, A> CompletableFuture<A> send(ClientCall<Q, A> call, Q request) {
    CompletableFuture<A> result = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(call, request, new StreamObserver<>() {
      @Override
      public void onNext(A response) {
        result.complete(response);
      }

      @Override
      public void onError(Throwable failure) {
        result.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {}
    });
    return result;
  }
}
