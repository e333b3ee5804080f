package io.quorate.placement.cluster;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;

/**
 * A first region as it was created. Its stores initialize their replicas from this record, even if
 * the region has changed since.
 *
 * @param descriptor the region at its first epoch
 * @param preferredLeader the store whose replica campaigns immediately
 */
public record BootstrapRegion(RegionDescriptor descriptor, StoreId preferredLeader) {}
