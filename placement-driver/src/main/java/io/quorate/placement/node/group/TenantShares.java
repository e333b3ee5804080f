package io.quorate.placement.node.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.admission.FairShare;
import java.util.HashMap;
import java.util.Map;

/**
 * Divides places in one of PD's queues among the namespaces other than {@code default}, by the rule
 * of {@link FairShare}. Thread-safe.
 */
public final class TenantShares {
  private final int limit;

  @GuardedBy("this")
  private final Map<Integer, Integer> used = new HashMap<>();

  @GuardedBy("this")
  private int total;

  /** @param limit of all namespaces together */
  public TenantShares(int limit) {
    this.limit = limit;
  }

  public synchronized boolean tryAcquire(int namespace, int places) {
    if (places > FairShare.available(limit, total, used.getOrDefault(namespace, 0))) {
      return false;
    }
    add(namespace, places);
    return true;
  }

  public synchronized void release(int namespace, int places) {
    add(namespace, -places);
  }

  @GuardedBy("this")
  private void add(int namespace, int places) {
    total += places;
    if (used.merge(namespace, places, Integer::sum) == 0) {
      used.remove(namespace);
    }
  }
}
