package io.quorate.client.transport;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.api.Internal;
import io.quorate.trace.TraceHeader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Executes a unary call as a future, which completes on the channel's loop.
 *
 * @hidden
 */
@Internal
public final class Unary {
  private Unary() {}

  /**
   * Sends the request. Fails with {@code StatusRuntimeException}, at the latest after the timeout.
   *
   * @param trace W3C traceparent; empty if the call is not traced
   */
  public static <Q, A> CompletableFuture<A> call(
      LoopChannel channel,
      MethodDescriptor<Q, A> method,
      Q request,
      long timeoutNanos,
      String trace) {
    CompletableFuture<A> response = new CompletableFuture<>();
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(Math.max(1, timeoutNanos), TimeUnit.NANOSECONDS);
    ClientCalls.asyncUnaryCall(
        TraceHeader.on(channel.channel(), trace).newCall(method, options),
        request,
        new StreamObserver<A>() {
          @Override
          public void onNext(A value) {
            response.complete(value);
          }

          @Override
          public void onError(Throwable failure) {
            response.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {
            // A unary call without a response ends in onError.
          }
        });
    return response;
  }
}
