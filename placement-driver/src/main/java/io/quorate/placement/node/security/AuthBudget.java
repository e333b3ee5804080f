package io.quorate.placement.node.security;

import io.quorate.admission.FairShare;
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
  /** The part is for all copies of the rules that a server has. */
  private static final int HEAP_PARTS = 5;

  /** Enough for the first users of a new tenant, whatever the others hold. */
  private static final long GUARANTEED_BYTES = 8 << 10;

  static AuthBudget ofHeap() {
    return new AuthBudget(Runtime.getRuntime().maxMemory() / HEAP_PARTS);
  }

  /**
   * Returns why a change is refused. A tenant has its {@link FairShare}. A change that adds nothing
   * always passes.
   */
  Optional<String> refusal(ClusterImage cluster, int namespace, AdministerRequest change) {
    AuthImage before = cluster.in(namespace).auth();
    long after = AuthChange.apply(before, change).image().heapBytes();
    long held = before.heapBytes();
    if (after <= held || after <= GUARANTEED_BYTES) {
      return Optional.empty();
    }
    long total = cluster.authHeapBytes();
    long available = namespace == NamespaceKeys.DEFAULT
        ? maxBytes - total
        : FairShare.available(maxBytes, total, held);
    return after - held <= available
        ? Optional.empty()
        : Optional.of(
            "quorate: users, roles and permissions fill the memory that the placement driver has for them:"
                + " delete some, or raise its --memory");
  }
}
