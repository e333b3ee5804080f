package io.quorate.region.serve;

/**
 * Receives changes that the store reports to PD at once. Called on threads of Raft and of the
 * regions: must return quickly.
 */
public interface RegionListener {
  /**
   * Called after the replica gained or lost leadership, or its descriptor changed. The current
   * state is available from the host.
   */
  void onChanged(RegionHost region);

  /** Called after the replica stopped permanently because an invariant was violated. */
  void onFailed(RegionHost region, String reason);
}
