package io.quorate.region.serve;

import io.quorate.model.RegionDescriptor;
import io.quorate.region.command.Mutation;
import java.util.List;

/**
 * Receives every write after it was applied and became readable, in log order. Called on the apply
 * thread: must return quickly.
 *
 * @deprecated stores install no hook; use a watch or a change feed
 */
@Deprecated
@FunctionalInterface
public interface ApplyHook {
  ApplyHook NONE = (region, index, mutations) -> {};

  /**
   * Called after a batch of entries was applied.
   *
   * @param region descriptor after the batch
   * @param index index of the last entry
   * @param mutations in the order of their revisions; empty if the batch wrote nothing
   */
  void applied(RegionDescriptor region, long index, List<Mutation> mutations);

  /**
   * Called after the region was merged with its right neighbour. All writes of the neighbour were
   * reported before, by its own replica.
   *
   * @param whole descriptor of the merged region
   * @param right descriptor of the neighbour before the merge
   */
  default void merged(RegionDescriptor whole, RegionDescriptor right) {}
}
