package io.quorate.client.transport;

import io.grpc.Status;
import io.quorate.api.Internal;
import io.quorate.auth.AuthError;
import io.quorate.auth.ProcessRefusal;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a retry can help after a call or a stream has ended with a status. Pure.
 *
 * <p>Only a refusal of the client's identity is permanent, since every server would repeat it. Any
 * other status concerns one server. That includes a server of another cluster, which may have taken
 * over one address: the search for PD's leader decides whether the whole cluster was replaced.
 *
 * @hidden
 */
@Internal
public final class StatusRule {
  private StatusRule() {}

  public static boolean canRetry(Status status) {
    return switch (status.getCode()) {
      case UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT, FAILED_PRECONDITION ->
        !refusesIdentity(status.getDescription());
      case OK,
          CANCELLED,
          UNKNOWN,
          DEADLINE_EXCEEDED,
          NOT_FOUND,
          ALREADY_EXISTS,
          RESOURCE_EXHAUSTED,
          ABORTED,
          OUT_OF_RANGE,
          UNIMPLEMENTED,
          INTERNAL,
          UNAVAILABLE,
          DATA_LOSS -> true;
    };
  }

  /**
   * Returns whether a message refuses the client's user, namespace or cluster key. An expired token
   * is renewed and a suspended namespace is resumed, so neither counts. Nor does a server that
   * lacks the key itself: another one may have it.
   */
  public static boolean refusesIdentity(@Nullable String message) {
    return ProcessRefusal.isIn(message)
        || AuthError.ofLogin(message)
            .filter(error -> error != AuthError.NAMESPACE_SUSPENDED)
            .isPresent();
  }
}
