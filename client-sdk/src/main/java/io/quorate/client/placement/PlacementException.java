package io.quorate.client.placement;

import io.quorate.api.Api;
import io.quorate.auth.AuthError;
import io.quorate.model.NotAdmitted;
import io.quorate.proto.PlacementError;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * PD refused an administrative request or did not respond in time. The message says what the caller
 * can do. {@code QuorateException.of} converts it.
 */
@Api
public final class PlacementException extends RuntimeException {
  private static final Set<AuthError> PASSING =
      Set.of(AuthError.INVALID_TOKEN, AuthError.TOO_MANY_REQUESTS, AuthError.NAMESPACE_SUSPENDED);

  private final PlacementError.Code code;

  private final boolean outcomeUnknown;

  private final transient @Nullable NotAdmitted notAdmitted;

  public PlacementException(PlacementError.Code code, String message) {
    this(code, message, /* outcomeUnknown= */ false);
  }

  PlacementException(PlacementError.Code code, String message, boolean outcomeUnknown) {
    this(code, message, outcomeUnknown, null);
  }

  /**
   * Reports the refusal of a server.
   *
   * @hidden
   */
  public PlacementException(NotAdmitted cause) {
    this(PlacementError.Code.INVALID, cause.message(), /* outcomeUnknown= */ false, cause);
  }

  private PlacementException(
      PlacementError.Code code,
      String message,
      boolean outcomeUnknown,
      @Nullable NotAdmitted notAdmitted) {
    super(message, null, false, false);
    this.code = code;
    this.outcomeUnknown = outcomeUnknown;
    this.notAdmitted = notAdmitted;
  }

  /**
   * Returns the refusal of a server, if that is the cause.
   *
   * @hidden
   */
  public Optional<NotAdmitted> notAdmitted() {
    return Optional.ofNullable(notAdmitted);
  }

  /**
   * Returns whether the request timed out after it was sent to a leader, which may have executed
   * it.
   */
  public boolean isOutcomeUnknown() {
    return outcomeUnknown;
  }

  /**
   * Returns whether the same request can succeed later.
   *
   * @hidden
   */
  public boolean isTemporary() {
    return switch (code) {
      case UNAVAILABLE, BUSY, NOT_LEADER, NOT_BOOTSTRAPPED -> true;
      // PD reports errors of authentication only by their text.
      case INVALID ->
        AuthError.of(String.valueOf(getMessage())).filter(PASSING::contains).isPresent();
      case WRONG_CLUSTER,
          UNKNOWN_STORE,
          GIVEN_UP,
          STALE,
          COMPACTED,
          FUTURE_REVISION,
          OK,
          UNRECOGNIZED -> false;
    };
  }

  /** Returns the error code. {@code UNAVAILABLE} also means that PD did not respond in time. */
  public PlacementError.Code code() {
    return code;
  }
}
