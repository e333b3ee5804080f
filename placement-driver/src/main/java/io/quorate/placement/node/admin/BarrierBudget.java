package io.quorate.placement.node.admin;

import io.quorate.admission.FairShare;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.history.GcBarrier;
import io.quorate.placement.history.History;
import java.util.Optional;

/** Keeps the GC barriers of all tenants together within a part of PD's heap. Immutable. */
record BarrierBudget(long maxBytes) {
  private static final int HEAP_PARTS = 32;

  /** Enough for a tenant's backup, archive and first feeds, whatever the others hold. */
  private static final long GUARANTEED_BYTES = 4 << 10;

  static BarrierBudget ofHeap() {
    return new BarrierBudget(Runtime.getRuntime().maxMemory() / HEAP_PARTS);
  }

  /**
   * Returns why a tenant's barrier is refused. It has its {@link FairShare} of the heap, and of its
   * namespace's barriers, which the operator needs too. A repeated request always passes.
   */
  Optional<String> refusal(ClusterImage cluster, int namespace, GcBarrier barrier) {
    History own = cluster.in(namespace).history();
    if (own.gcBarriers().containsKey(barrier.name())) {
      return Optional.empty();
    }
    int count = own.gcBarriers().size();
    if (FairShare.available(GcBarrier.MAX_BARRIERS, count, count) < 1) {
      return Optional.of("the namespace already has " + count + " GC barriers: release one first");
    }
    long held = own.barrierHeapBytes();
    return held + barrier.heapBytes() <= GUARANTEED_BYTES
            || barrier.heapBytes()
                <= FairShare.available(maxBytes, cluster.barrierHeapBytes(), held)
        ? Optional.empty()
        : Optional.of("GC barriers fill the memory that the placement driver has for them:"
            + " release some, or raise its --memory");
  }
}
