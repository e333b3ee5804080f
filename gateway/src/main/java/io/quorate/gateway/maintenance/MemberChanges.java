package io.quorate.gateway.maintenance;

import io.grpc.Context;
import io.grpc.Status;
import io.quorate.auth.Callers;
import io.quorate.client.placement.PlacementClient;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.ChangeServerResponse.Refusal;
import io.quorate.proto.ServerMember;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Sends the changes of etcd's member API to PD, and waits until they are complete. Thread-safe;
 * never blocks.
 */
final class MemberChanges {
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

  /** For a caller without a deadline. The change continues afterwards. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(10);

  private final PlacementClient placement;

  MemberChanges(PlacementClient placement) {
    this.placement = placement;
  }

  /**
   * Returns the member when the change is complete. Fails with etcd's errors.
   *
   * @param call has the caller, and ends the wait when it is cancelled
   * @param afterSuccess the refusal that a repeated request meets when the change is complete
   */
  CompletableFuture<ServerMember> complete(
      ChangeServerRequest.Builder change, Context call, Refusal afterSuccess) {
    CompletableFuture<ServerMember> result = new CompletableFuture<>();
    long deadline = System.nanoTime() + WAIT_MAX.toNanos();
    request(
        change.setAsUser(Callers.of(call).name()),
        () -> call.isCancelled() || System.nanoTime() - deadline > 0,
        afterSuccess,
        result);
    return result;
  }

  private void request(
      ChangeServerRequest.Builder change,
      BooleanSupplier late,
      Refusal afterSuccess,
      CompletableFuture<ServerMember> result) {
    Futures.onComplete(placement.group().servers().change(change), (response, failure) -> {
      if (failure != null) {
        result.completeExceptionally(failure);
      } else if (response.getRefusal() != Refusal.NONE && response.getRefusal() != afterSuccess) {
        result.completeExceptionally(
            status(response.getRefusal(), response.getReason()).asRuntimeException());
      } else if (response.getDone() || response.getRefusal() != Refusal.NONE) {
        result.complete(response.getMember());
      } else if (late.getAsBoolean()) {
        result.completeExceptionally(EtcdErrors.TIMEOUT.asRuntimeException());
      } else {
        AFTER_PAUSE.execute(() -> request(change.setRepeated(true), late, afterSuccess, result));
      }
    });
  }

  /** The texts are those of etcd's api/v3rpc/rpctypes/error.go. */
  static Status status(Refusal refusal, String reason) {
    return switch (refusal) {
      case NOT_FOUND -> EtcdErrors.MEMBER_NOT_FOUND;
      case INVALID_URLS ->
        Status.INVALID_ARGUMENT.withDescription("etcdserver: given member URLs are invalid");
      case UNHEALTHY -> Status.UNAVAILABLE.withDescription("etcdserver: unhealthy cluster");
      case URL_EXISTS -> failed("etcdserver: Peer URLs already exists");
      case TOO_MANY_LEARNERS -> failed("etcdserver: too many learner members in cluster");
      case NOT_LEARNER -> failed("etcdserver: can only promote a learner member");
      case LEARNER_NOT_READY ->
        failed("etcdserver: can only promote a learner member which is in sync with leader");
      case NOT_ENOUGH_STARTED ->
        failed("etcdserver: re-configuration failed due to not enough started members");
      case BAD_TRANSFEREE -> failed("etcdserver: bad leader transferee");
      case NONE, UNSUPPORTED, UNRECOGNIZED -> failed("quorate: " + reason);
    };
  }

  private static Status failed(String text) {
    return Status.FAILED_PRECONDITION.withDescription(text);
  }
}
