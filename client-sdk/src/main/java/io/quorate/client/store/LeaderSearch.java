package io.quorate.client.store;

import io.quorate.api.Internal;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import java.util.Collection;

/**
 * Finds the leaders of regions whose store is silent. Thread-safe.
 *
 * @hidden
 */
@Internal
public interface LeaderSearch {
  LeaderSearch NONE = (silent, regions, onFound) -> {};

  /**
   * Asks the other voters of the regions once, and updates the routes.
   *
   * @param onFound runs on any thread whenever a response names a leader on another store
   */
  void find(StoreId silent, Collection<RegionDescriptor> regions, Runnable onFound);
}
