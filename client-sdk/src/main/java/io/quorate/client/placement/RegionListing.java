package io.quorate.client.placement;

import io.quorate.api.Api;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.LookupRegionsResponse;
import java.util.List;

/**
 * Regions and the stores of their replicas.
 *
 * @param regions in key order
 * @param stores every store with a replica of one of the regions
 * @param more whether the listing is incomplete; continue at the end of the last region
 */
@Api
public record RegionListing(List<Located> regions, List<StoreDescriptor> stores, boolean more) {
  public RegionListing {
    regions = List.copyOf(regions);
    stores = List.copyOf(stores);
  }

  static RegionListing of(LookupRegionsResponse response) {
    return new RegionListing(
        response.getRegionsList().stream().map(Located::of).toList(),
        response.getStoresList().stream().map(Wire::store).toList(),
        response.getMore());
  }
}
