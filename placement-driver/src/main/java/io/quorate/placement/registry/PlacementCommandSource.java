package io.quorate.placement.registry;

import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.proto.PlacementCommand;
import java.util.List;

/**
 * Provides PD's commands for the stores. The registry calls it under its lock. So the methods must
 * be fast and must not call the registry.
 */
public interface PlacementCommandSource {
  /** Provides no commands. */
  PlacementCommandSource NONE = new PlacementCommandSource() {
    @Override
    public List<PlacementCommand> onReport(StoreId from, RegionInfo region) {
      return List.of();
    }

    @Override
    public boolean isExpected(RegionId region, StoreId store) {
      return false;
    }
  };

  /** Returns the next commands for a region after its leader has reported it. */
  List<PlacementCommand> onReport(StoreId from, RegionInfo region);

  /**
   * Returns whether a replica may be on the store although it is not a member yet, because an
   * operator is adding it.
   */
  boolean isExpected(RegionId region, StoreId store);
}
