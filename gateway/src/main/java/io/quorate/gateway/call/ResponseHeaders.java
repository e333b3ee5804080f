package io.quorate.gateway.call;

import io.quorate.client.placement.PlacementClient;
import io.quorate.proto.etcd.ResponseHeader;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Creates the headers of etcd responses. Owned by a gateway. Thread-safe.
 *
 * <p>{@code raft_term} is the term of PD's leader: it is the same for all keys, only increases, and
 * is above zero.
 */
public final class ResponseHeaders {
  private final PlacementClient placement;
  private final long member;
  private final AtomicLong newest = new AtomicLong(1);

  /**
   * Creates the headers of one gateway.
   *
   * @param member member id in the headers
   */
  public ResponseHeaders(PlacementClient placement, long member) {
    this.placement = placement;
    this.member = member;
  }

  public long member() {
    return member;
  }

  /**
   * Returns a header without a request to PD. Its revision is at least that of every earlier
   * header.
   */
  public ResponseHeader atNewestKnown() {
    return at(Math.max(newest.get(), placement.oracle().newestKnown().revision()));
  }

  public ResponseHeader at(long revision) {
    if (revision > newest.get()) {
      newest.accumulateAndGet(revision, Math::max);
    }
    return ResponseHeader.newBuilder()
        .setClusterId(placement.clusterId())
        .setMemberId(member)
        .setRevision(revision)
        .setRaftTerm(Math.max(1, placement.oracle().newestKnown().term()))
        .build();
  }
}
