package io.quorate.client.txn;

import io.quorate.auth.TxnSecret;
import io.quorate.client.RequestContext;
import io.quorate.client.call.ComposedOperation;
import io.quorate.client.call.RegionClient;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestKind;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends one step of a transaction to its region, with the secret that proves its coordinator.
 * Thread-safe.
 */
record StepSender(RegionClient regions, TxnSecret secret, RequestContext caller) {
  <T> CompletableFuture<T> atPrimary(
      RequestKind kind,
      TransactionId id,
      int sizeBytes,
      Consumer<Request.Builder> body,
      Response.BodyCase responseType,
      Function<Response, T> reading,
      long deadlineNanos) {
    return request(
        kind, id.primary(), null, false, sizeBytes, body, responseType, reading, deadlineNanos);
  }

  <T> CompletableFuture<T> request(
      RequestKind kind,
      Bytes key,
      @Nullable KeyRange span,
      boolean writes,
      int sizeBytes,
      Consumer<Request.Builder> body,
      Response.BodyCase responseType,
      Function<Response, T> reading,
      long deadlineNanos) {
    return regions.execute(
        new ComposedOperation<>(
            kind,
            key,
            span,
            writes,
            /* respectsLocks= */ false,
            sizeBytes,
            body.andThen(request -> request.setTxnSecret(secret.bytes())),
            responseType,
            reading),
        deadlineNanos,
        caller);
  }
}
