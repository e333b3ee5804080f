package io.quorate.datamove.etcd;

import io.grpc.Status;
import io.quorate.api.Internal;
import java.util.List;

/**
 * Classifies the errors of etcd. Their texts are part of its API; their codes differ between
 * versions. Pure.
 *
 * @hidden
 */
@Internal
public final class EtcdFailures {
  private static final List<String> TEMPORARY = List.of(
      "too many requests",
      "no leader",
      "leader changed",
      "request timed out",
      "context deadline exceeded",
      "database space exceeded");
  private static final List<String> STALE_TOKEN =
      List.of("invalid auth token", "revision of auth store is old");
  private static final List<String> TOO_LARGE =
      List.of("request is too large", "larger than max", "exceeds maximum size");

  private EtcdFailures() {}

  /** Returns whether the same request can succeed later. */
  static boolean isTemporary(Status status) {
    return switch (status.getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED -> true;
      default -> mentions(status, TEMPORARY);
    };
  }

  static boolean isStaleToken(Status status) {
    return status.getCode() == Status.Code.UNAUTHENTICATED || mentions(status, STALE_TOKEN);
  }

  /** Returns whether a request or its response exceeded a size limit. */
  public static boolean isTooLarge(Throwable failure) {
    return mentions(Status.fromThrowable(failure), TOO_LARGE);
  }

  private static boolean mentions(Status status, List<String> texts) {
    return texts.stream().anyMatch(String.valueOf(status.getDescription())::contains);
  }
}
