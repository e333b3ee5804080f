package io.quorate.client.call;

import io.quorate.client.placement.OracleClient;
import io.quorate.client.route.Route;
import io.quorate.client.transport.LocalReplicas;
import io.quorate.model.Peer;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.Request;

/**
 * Adds the terms of this process's followers to the reads that they can confirm. Owned by
 * {@link RegionClient}. Thread-safe.
 */
public record Witnesses(LocalReplicas replicas, OracleClient oracle) {
  /**
   * Returns whether a read of the region is faster if this client requests its revision first, than
   * if the leader does.
   */
  public boolean shortenReadOf(Route route) {
    Peer leader = route.leader();
    return leader != null
        && replicas.isFar(leader.store().value())
        && replicas.ofRegion(route.region().id().value()).isPresent();
  }

  /**
   * The revision is known before the term is read. So a leader that is elected later writes only
   * above it.
   */
  void addTo(Request.Builder request) {
    if (replicas.equals(LocalReplicas.NONE) || !request.hasRange()) {
      return;
    }
    RangeRequest range = request.getRange();
    if (range.getRevision() > 0
        && range.getRevision() <= oracle.newestKnown().revision()
        && range.getBelowCompacted()
        && !range.getSerializable()) {
      replicas.ofRegion(request.getRegionId()).ifPresent(request::setWitness);
    }
  }
}
