package io.quorate.region.history;

/**
 * Progress of garbage collection on a store.
 *
 * @param settled GC safe point of PD up to which everything removable has been removed on this
 *     store
 * @param behind number of led regions whose GC safe point could be higher
 * @param uncleaned number of replicas with removable versions
 * @param lowestGcSafePoint lowest GC safe point among the led regions that are behind; 0 if there
 *     are none
 * @param smallestRegion id of this region; 0 if there is none
 * @param removed number of versions removed since the start
 */
public record GcProgress(
    long settled,
    int behind,
    int uncleaned,
    long lowestGcSafePoint,
    long smallestRegion,
    long removed) {
  public static final GcProgress NONE = new GcProgress(0, 0, 0, 0, 0, 0);
}
