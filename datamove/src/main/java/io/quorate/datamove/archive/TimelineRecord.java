package io.quorate.datamove.archive;

/**
 * Says which cluster writes a timeline of an archive, and where it succeeds the earlier ones. The
 * names of its components are a stored format.
 *
 * @param keyspace the id that the manifests of its base backups have
 * @param cluster 0 if only the keyspace is known, as in an archive of release 0.8
 * @param epochRevision first revision of the epoch
 * @param predecessorsEnd last revision of the earlier timelines that belongs to the history of this
 *     one. Their later files count for nothing
 */
record TimelineRecord(
    int number,
    String keyspace,
    long cluster,
    int namespace,
    long epoch,
    long epochRevision,
    long predecessorsEnd) {
  /** Returns the record of a first timeline that an earlier release has written. */
  static TimelineRecord ofEarlierRelease(String keyspace) {
    return new TimelineRecord(TimelineStorage.FIRST, keyspace, 0, 0, 0, 0, 0);
  }
}
