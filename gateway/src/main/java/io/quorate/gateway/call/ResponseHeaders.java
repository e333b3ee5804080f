package io.quorate.gateway.call;

import io.quorate.client.placement.PlacementClient;
import io.quorate.proto.etcd.ResponseHeader;

/**
 * Creates the headers of etcd responses. Owned by a gateway. Thread-safe.
 * <p>{@code raft_term} is the term of PD's leader: it is the same for all keys, only increases, and is above zero.
 */
public final class ResponseHeaders {
  private final PlacementClient placement;
  private final long member;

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

  public ResponseHeader at(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(placement.clusterId())
        .setMemberId(member)
        .setRevision(revision)
        .setRaftTerm(Math.max(1, placement.oracle().newestKnown().term()))
        .build();
  }
}
