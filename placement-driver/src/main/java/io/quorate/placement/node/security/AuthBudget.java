package io.quorate.placement.node.security;

import io.quorate.auth.AuthChange;
import io.quorate.auth.AuthImage;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.proto.AdministerRequest;
import java.util.Optional;

/**
 * Keeps the users, roles and permissions of all namespaces together within a part of PD's heap.
 * Immutable.
 */
record AuthBudget(long maxBytes) {
  /** Each change copies the rules of its namespace, and a snapshot encodes all of them. */
  private static final int HEAP_PARTS = 16;

  /** Enough for the first users of a new tenant, whatever the others hold. */
  private static final long GUARANTEED_BYTES = 4 << 10;

  static AuthBudget ofHeap() {
    return new AuthBudget(Runtime.getRuntime().maxMemory() / HEAP_PARTS);
  }

  /**
   * Returns why a change is refused. Tenants leave a quarter to {@code default}. A change that adds
   * nothing always passes.
   */
  Optional<String> refusal(ClusterImage cluster, int namespace, AdministerRequest change) {
    AuthImage before = cluster.in(namespace).auth();
    long after = AuthChange.apply(before, change).image().bytes();
    long added = after - before.bytes();
    if (added <= 0 || after <= GUARANTEED_BYTES) {
      return Optional.empty();
    }
    long total = cluster.auth().bytes()
        + cluster.namespaces().contents().values().stream()
            .mapToLong(own -> own.auth().bytes())
            .sum();
    return total + added <= (namespace == NamespaceKeys.DEFAULT ? maxBytes : maxBytes / 4 * 3)
        ? Optional.empty()
        : Optional.of(
            "quorate: users, roles and permissions fill the memory that the placement driver has for them:"
                + " delete some, or raise its --memory");
  }
}
