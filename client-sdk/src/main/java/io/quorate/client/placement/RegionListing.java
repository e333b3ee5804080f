package io.quorate.client.placement;

import io.quorate.api.Api;
import io.quorate.model.StoreDescriptor;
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
}
