package io.quorate.client;

import io.quorate.api.Api;

/**
 * Selects keys by their revisions. Both bounds are inclusive; 0 means no bound.
 *
 * @param minMod lowest modification revision
 * @param maxMod highest modification revision
 * @param minCreate lowest creation revision
 * @param maxCreate highest creation revision
 */
@Api
public record RevisionFilter(long minMod, long maxMod, long minCreate, long maxCreate) {
  public static final RevisionFilter NONE = new RevisionFilter(0, 0, 0, 0);

  /** Returns whether the key passes the filter. */
  public boolean accepts(KeyValue kv) {
    return (minMod == 0 || kv.modRevision() >= minMod)
        && (maxMod == 0 || kv.modRevision() <= maxMod)
        && (minCreate == 0 || kv.createRevision() >= minCreate)
        && (maxCreate == 0 || kv.createRevision() <= maxCreate);
  }
}
