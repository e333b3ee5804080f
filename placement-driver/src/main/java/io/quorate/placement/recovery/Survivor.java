package io.quorate.placement.recovery;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;

/**
 * A surviving replica that can continue its region, as reported by its store.
 *
 * @param region descriptor at the end of the replica's log
 * @param logTerm term of the last log entry
 * @param logIndex index of the last log entry
 * @param applied index of the last applied entry
 * @param revision greatest revision in its data or log
 */
public record Survivor(
    StoreId store,
    long replica,
    RegionDescriptor region,
    long logTerm,
    long logIndex,
    long applied,
    long revision,
    boolean leading) {}
