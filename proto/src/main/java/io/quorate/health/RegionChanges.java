package io.quorate.health;

import io.quorate.model.RegionId;
import java.util.List;

/**
 * The regions that may have changed since the previous changes were taken.
 *
 * @param complete whether {@code regions} are all regions, and replace those known before
 * @param removed regions that no longer exist
 */
public record RegionChanges(boolean complete, List<RegionState> regions, List<RegionId> removed) {}
