package io.quorate.gateway.maintenance;

import io.grpc.Status;
import io.quorate.proto.etcd.DowngradeRequest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Judges requests to downgrade the cluster, as an etcd of
 * {@link MaintenanceService#CLUSTER_VERSION} without a downgrade in progress does. Only the release
 * before would be allowed, and Quorate has none: there each request is refused. Pure.
 */
final class DowngradeRules {
  private static final Pattern VERSION =
      Pattern.compile("(\\d{1,9}\\.\\d{1,9})(\\.\\d{1,9}(-[0-9A-Za-z.-]+)?(\\+[0-9A-Za-z.-]+)?)?");

  private static final String RELEASE_BEFORE = "3.4";

  private DowngradeRules() {}

  /** Why the request is refused. */
  static Status refusal(DowngradeRequest request) {
    return switch (request.getAction()) {
      case VALIDATE, ENABLE -> refusalOf(request.getVersion());
      case CANCEL ->
        Status.FAILED_PRECONDITION.withDescription("etcdserver: no inflight downgrade job");
      case UNRECOGNIZED -> Status.UNKNOWN.withDescription("etcdserver: unknown method");
    };
  }

  private static Status refusalOf(String target) {
    Matcher version = VERSION.matcher(target);
    if (!version.matches()) {
      return Status.INVALID_ARGUMENT.withDescription(
          "etcdserver: wrong downgrade target version format");
    }
    return RELEASE_BEFORE.equals(version.group(1))
        ? Status.FAILED_PRECONDITION.withDescription(
            "quorate: the cluster cannot be downgraded to etcd " + RELEASE_BEFORE
                + ", its members are not etcd servers")
        : Status.INVALID_ARGUMENT.withDescription("etcdserver: invalid downgrade target version");
  }
}
