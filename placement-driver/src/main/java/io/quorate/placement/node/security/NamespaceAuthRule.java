package io.quorate.placement.node.security;

import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.InboundCopy;
import java.util.Optional;

/**
 * Refuses authentication in a namespace without authentication in {@code default}. Every client
 * would be the cluster root, and could enter the namespace without its password. The leader checks
 * this before it proposes a change, since older logs have such changes. Pure.
 */
public final class NamespaceAuthRule {
  private NamespaceAuthRule() {}

  /** Returns why no namespace may begin to require a login; empty if one may. */
  public static Optional<String> refusalToEnable(ClusterImage cluster) {
    return cluster.auth().enabled()
        ? Optional.empty()
        : Optional.of(
            "quorate: every client can enter every namespace while the namespace default has no authentication: add the user root there, and run 'quorate auth enable' first");
  }

  /** Returns why a call of etcd's Auth service is refused in a namespace; empty if it is not. */
  static Optional<String> refusal(ClusterImage cluster, int namespace, AdministerRequest call) {
    if (!call.hasCopy() && !cluster.auth().enabled() && isBeingRestored(cluster, namespace)) {
      // This client has not logged in, and its user would outlast the restore.
      return Optional.of("quorate: users and roles cannot change while a restore has not finished");
    }
    if (namespace == NamespaceKeys.DEFAULT) {
      return call.hasDisable() && cluster.auth().enabled()
          ? refusalToDisable(cluster)
          : Optional.empty();
    }
    // A restore of the whole cluster gives `default` the state of its source last.
    return call.hasEnable() && !(call.hasCopy() && isBeingRestored(cluster, NamespaceKeys.DEFAULT))
        ? refusalToEnable(cluster)
        : Optional.empty();
  }

  private static boolean isBeingRestored(ClusterImage cluster, int namespace) {
    InboundCopy copy = cluster.namespaces().table().copy(namespace);
    return InboundCopies.isClosed(copy) && !copy.getMigration();
  }

  private static Optional<String> refusalToDisable(ClusterImage cluster) {
    return cluster.namespaces().table().all().stream()
        .filter(info -> info.getId() != NamespaceKeys.DEFAULT)
        .filter(info -> cluster.in(info.getId()).auth().enabled())
        .findFirst()
        .map(info -> "quorate: every client could then enter namespace " + info.getName()
            + ", which requires a login: run 'quorate auth disable --namespace " + info.getName()
            + "' first");
  }
}
