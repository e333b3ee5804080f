package io.quorate.region.merge;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.region.command.MergeState;

/**
 * Receives the regions of this store that are frozen or ended by a merge. Called on apply threads;
 * never blocks.
 */
public interface MergeListener {
  MergeListener NONE = new MergeListener() {
    @Override
    public void frozen(RegionId right, MergeState.Frozen by) {}

    @Override
    public void ended(RegionId right, RegionDescriptor whole) {}
  };

  /** Called when the region was frozen on this store. */
  void frozen(RegionId right, MergeState.Frozen by);

  /**
   * Called when the region was merged. Its replica on this store must be stopped, and its log
   * deleted.
   *
   * @param whole region that contains its range now
   */
  void ended(RegionId right, RegionDescriptor whole);
}
