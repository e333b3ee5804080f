package io.quorate.client.call;

import io.quorate.auth.AuthError;
import io.quorate.client.ClientClosedException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateException;
import io.quorate.client.RefusedException;
import io.quorate.client.UnavailableException;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.retry.Decision;
import io.quorate.concurrent.Futures;
import io.quorate.proto.PlacementError;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;

/** Classifies the failures of calls to regions. Stateless. */
final class CallFailures {
  private CallFailures() {}

  /** Returns whether PD would respond with the same error to every retry. */
  static boolean isPermanent(Throwable failure) {
    Throwable cause = Futures.cause(failure);
    return cause instanceof PlacementException placement
        && (placement.code() == PlacementError.Code.WRONG_CLUSTER
            || AuthError.ofLogin(placement.getMessage()).isPresent());
  }

  static QuorateException exception(Decision.GiveUp giveUp) {
    return switch (giveUp.verdict()) {
      case NOT_DONE -> new UnavailableException(giveUp.message());
      case BUSY -> new UnavailableException(giveUp.message(), /* busy= */ true);
      case UNKNOWN -> new OutcomeUnknownException(giveUp.message());
      case CLOSED -> new ClientClosedException(giveUp.message());
    };
  }

  /** Returns a refusal if the credentials are missing or wrong; otherwise PD is unavailable. */
  static QuorateException ofPlacement(String reason) {
    return AuthError.ofLogin(reason)
        .<QuorateException>map(CallFailures::refused)
        .orElseGet(() -> new UnavailableException(reason));
  }

  private static RefusedException refused(AuthError error) {
    return RefusedException.of(Refusal.newBuilder()
        .setCode(RefusalCode.PERMISSION_DENIED)
        .setMessage(error.text())
        .build());
  }

  /** Returns the failure of a request whose processing in the client threw an exception. */
  static QuorateException unexpected(RuntimeException thrown) {
    QuorateException failure =
        new UnavailableException("the request failed in the client: " + thrown);
    failure.addSuppressed(thrown);
    return failure;
  }
}
