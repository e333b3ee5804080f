package io.quorate.placement.node.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits how much of one of PD's queues each namespace other than {@code default} may fill.
 * Thread-safe.
 */
public final class TenantShares {
  private final int max;

  @GuardedBy("this")
  private final Map<Integer, Integer> used = new HashMap<>();

  public TenantShares(int max) {
    this.max = max;
  }

  public synchronized boolean tryAcquire(int namespace, int places) {
    if (used.getOrDefault(namespace, 0) + places > max) {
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
    if (used.merge(namespace, places, Integer::sum) == 0) {
      used.remove(namespace);
    }
  }
}
