package io.quorate.region.watch;

import io.quorate.model.KeyRange;
import io.quorate.region.storage.IndexedChange;

/**
 * Parameters of a watch. Pure.
 *
 * @param id id of the watch on its connection
 * @param range range of keys, inside one region
 * @param start first revision to send, at least 1
 * @param noPut whether to omit puts
 * @param noDelete whether to omit deletions
 * @param previous whether events include the previous version
 * @param resumed whether the client has already received everything before the start
 * @param anyReplica whether a replica that is not the leader may serve the watch
 * @param belowCompacted whether the watch may start below the compacted revision, down to the GC
 *     safe point
 */
public record WatchSpec(
    long id,
    KeyRange range,
    long start,
    boolean noPut,
    boolean noDelete,
    boolean previous,
    boolean resumed,
    boolean anyReplica,
    boolean belowCompacted) {
  /** Creates the parameters of a watch that needs the leader. */
  public WatchSpec(
      long id,
      KeyRange range,
      long start,
      boolean noPut,
      boolean noDelete,
      boolean previous,
      boolean resumed) {
    this(
        id,
        range,
        start,
        noPut,
        noDelete,
        previous,
        resumed,
        /* anyReplica= */ false,
        /* belowCompacted= */ false);
  }

  /** Returns whether the watch includes the change. */
  public boolean wants(IndexedChange change) {
    return wants(change.revision(), change.delete()) && range.contains(change.key());
  }

  /** Returns whether the watch includes a change whose key is in its range. */
  boolean wants(long revision, boolean delete) {
    return revision >= start && !(delete ? noDelete : noPut);
  }
}
