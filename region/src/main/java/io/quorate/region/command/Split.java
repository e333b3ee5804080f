package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Splits a region. The last part keeps the id and the log, so that clients which append keys in
 * order see no election. Every other part becomes a new region with one replica beside each replica
 * of the parent.
 *
 * @param expected epoch for which the split was planned
 * @param newRegions new regions in key order
 * @param startsNamespaces whether the keys are the prefixes of new namespaces
 */
public record Split(RegionEpoch expected, List<NewRegion> newRegions, boolean startsNamespaces)
    implements RegionEntry {
  /**
   * Index before the first entry of a new region's log. It is not 0, so that an empty peer cannot
   * mistake it for its own start.
   */
  public static final long BASE_INDEX = 5;

  public static final long BASE_TERM = 5;

  /** Maximum number of new regions in one split. */
  public static final int MAX_CUTS = 1024;

  /**
   * A new region.
   *
   * @param end first key after the region; the region starts at the end of the previous one
   * @param region id of the region
   * @param replicas ids of its replicas, in the order of the parent's peers
   */
  public record NewRegion(Bytes end, RegionId region, List<Long> replicas) {
    public NewRegion {
      replicas = List.copyOf(replicas);
    }
  }

  public Split {
    newRegions = List.copyOf(newRegions);
  }

  /** Creates a split within a namespace. */
  public Split(RegionEpoch expected, List<NewRegion> newRegions) {
    this(expected, newRegions, false);
  }

  /**
   * Evaluates the split for a region. Deterministic: every replica gets the same result.
   *
   * @return {@link Outcome.Split}, or the reason for rejection: {@link Outcome.EpochMismatch} or
   *     {@link Outcome.Refused}
   */
  public Outcome judge(RegionDescriptor region) {
    if (!region.epoch().equals(expected)) {
      return new Outcome.EpochMismatch(region);
    }
    if (newRegions.isEmpty() || newRegions.size() > MAX_CUTS) {
      return refused("a split must create 1 to " + MAX_CUTS + " regions, not " + newRegions.size());
    }
    RegionEpoch epoch = new RegionEpoch(
        region.epoch().version() + newRegions.size(), region.epoch().membership());
    List<RegionDescriptor> parts = new ArrayList<>(newRegions.size() + 1);
    Set<RegionId> ids = new HashSet<>();
    ids.add(region.id());
    Bytes start = region.range().start();
    for (NewRegion newRegion : newRegions) {
      if (newRegion.end().compareTo(start) <= 0 || !region.range().contains(newRegion.end())) {
        return refused("key " + newRegion.end() + " is not a valid split key for "
            + KeyRange.of(start, region.range().end()));
      }
      if (!ids.add(newRegion.region())
          || newRegion.replicas().size() != region.peers().size()) {
        return refused("region " + newRegion.region() + " is listed twice or has no replica ids");
      }
      parts.add(new RegionDescriptor(
          newRegion.region(),
          KeyRange.of(start, newRegion.end()),
          epoch,
          peers(region.peers(), newRegion)));
      start = newRegion.end();
    }
    parts.add(new RegionDescriptor(
        region.id(), KeyRange.of(start, region.range().end()), epoch, region.peers()));
    return new Outcome.Split(parts);
  }

  private static List<Peer> peers(List<Peer> parents, NewRegion newRegion) {
    List<Peer> peers = new ArrayList<>(parents.size());
    for (int i = 0; i < parents.size(); i++) {
      Peer parent = parents.get(i);
      peers.add(new Peer(parent.store(), newRegion.replicas().get(i), parent.role()));
    }
    return peers;
  }

  private static Outcome refused(String reason) {
    return new Outcome.Refused(Refusal.invalid("quorate: " + reason));
  }

  @Override
  public Kind kind() {
    return Kind.SPLIT;
  }
}
