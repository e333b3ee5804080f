package io.quorate.placement.cluster;

/**
 * Raises the compacted revision. After this record is applied, every store refuses reads below it,
 * because every oracle response carries it.
 *
 * @param revision the proposer has checked that it was assigned
 * @param nonce identifies the request; 0: none. A retry receives the first result.
 */
public record Compact(long revision, long nonce) implements PlacementRecord {
  @Override
  public ReplayResult replay(ClusterImage image) {
    long compacted = image.marks().compacted();
    if (revision == compacted && nonce != 0 && nonce == image.history().nonce()) {
      return ReplayResult.given(image, compacted);
    }
    if (revision <= compacted) {
      return ReplayResult.refused(
          image,
          ProposalResult.Reason.COMPACTED,
          "etcdserver: mvcc: required revision has been compacted");
    }
    // The first revision of a new leader is one above the bound.
    if (revision > image.marks().bound() + 1) {
      return ReplayResult.refused(
          image,
          ProposalResult.Reason.FUTURE_REVISION,
          "etcdserver: mvcc: required revision is a future revision");
    }
    return ReplayResult.given(
        image.withCompacted(revision).withHistory(image.history().compactedBy(nonce)), revision);
  }
}
