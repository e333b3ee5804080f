package io.quorate.server;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RangeSet;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.LogPosition;
import io.quorate.proto.RestorePlan;
import io.quorate.proto.VolumeReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Decides how each region continues from volumes of different ages: with its newest log, and with
 * the replicas that have the same epoch as that. Pure.
 */
final class RegionRestoreRule {
  static final Comparator<LogPosition> LOG_ORDER =
      Comparator.comparingLong(LogPosition::getTerm).thenComparingLong(LogPosition::getIndex);

  /** Far above the changes of an epoch that PD or a client has seen, but no restored replica. */
  private static final long EPOCH_MARGIN = 100_000;

  private record Replica(Peer peer, RegionDescriptor region, VolumeReport.Replica report) {}

  /** The newest replica of each region is the first. */
  private final Map<RegionId, List<Replica>> regions = new TreeMap<>();

  /** The newest replicas of the regions that continue, by their start keys. */
  private final TreeMap<Bytes, Replica> owners = new TreeMap<>();

  private final RangeSet owned = new RangeSet();
  private final Set<StoreId> servers;

  /**
   * @param volumes by store, the newest first
   * @param servers the stores of all servers, including those without a volume
   */
  RegionRestoreRule(Map<StoreId, VolumeReport> volumes, Set<StoreId> servers) {
    this.servers = servers;
    volumes.forEach((store, volume) -> volume.getReplicasList().forEach(report -> {
      RegionDescriptor region = Wire.region(report.getRegion());
      region
          .peerOn(store)
          .or(() -> removedPeer(report, store))
          .ifPresent(peer -> regions
              .computeIfAbsent(region.id(), any -> new ArrayList<>())
              .add(new Replica(peer, region, report)));
    }));
    Comparator<Replica> newestFirst = Comparator.comparing(
            (Replica replica) -> replica.report().getLog(), LOG_ORDER.reversed())
        .thenComparing(replica -> replica.report().getPending())
        .thenComparing(replica -> replica.peer().role() != PeerRole.VOTER);
    regions.values().forEach(replicas -> replicas.sort(newestFirst));
    List<Replica> byVersion = regions.values().stream()
        .map(replicas -> replicas.get(0))
        .sorted(Comparator.comparingLong(replica -> -replica.region().epoch().version()))
        .toList();
    for (Replica newest : byVersion) {
      KeyRange range = newest.region().range();
      if (!owned.overlaps(range)) {
        owned.add(range);
        owners.put(range.start(), newest);
      }
    }
  }

  /** Like a learner, a removed replica continues only if it has the newest log. */
  private static Optional<Peer> removedPeer(VolumeReport.Replica report, StoreId store) {
    return report.getStoredPeersList().stream()
        .map(Wire::peer)
        .filter(peer -> peer.store().equals(store))
        .map(peer -> new Peer(store, peer.replica(), PeerRole.LEARNER))
        .findFirst();
  }

  /** Returns the keys with which no region can continue. */
  List<KeyRange> gaps() {
    return owned.gapsFrom(Bytes.EMPTY);
  }

  /**
   * Returns whether the volume of a region's member lacks a write of that region. A volume keeps a
   * replica that has moved away until its next flush, so former members prove nothing.
   */
  boolean hasWritesBetween() {
    return replicas().anyMatch(replica -> {
      KeyRange range = replica.region().range();
      Bytes from = owners.floorKey(range.start());
      return owners.tailMap(from == null ? range.start() : from).values().stream()
          .takeWhile(owner -> owner.region().range().overlaps(range))
          .filter(owner -> owner.region().peerOn(replica.peer().store()).isPresent())
          .anyMatch(owner -> !hasReached(replica, owner.report().getRevision()));
    });
  }

  /** Until it replays a merge, a volume has both sides, and either may have the last write. */
  private boolean hasReached(Replica replica, long revision) {
    return replica.report().getRevision() >= revision
        || replicas()
            .filter(other -> other.peer().store().equals(replica.peer().store()))
            .filter(other -> other.region().range().overlaps(replica.region().range()))
            .anyMatch(other -> other.report().getRevision() >= revision);
  }

  long lastRevision() {
    return replicas().mapToLong(replica -> replica.report().getRevision()).max().orElse(0);
  }

  /** Returns the greatest id of a region or replica. */
  long lastId() {
    return replicas()
        .map(Replica::region)
        .flatMapToLong(region -> LongStream.concat(
            LongStream.of(region.id().value()), region.peers().stream().mapToLong(Peer::replica)))
        .max()
        .orElse(0);
  }

  List<RestorePlan.Region> plan() {
    long version = replicas()
        .mapToLong(replica -> replica.region().epoch().version())
        .max()
        .orElse(0);
    return regions.values().stream()
        .map(replicas -> plan(replicas, version + EPOCH_MARGIN))
        .toList();
  }

  private RestorePlan.Region plan(List<Replica> replicas, long version) {
    Replica newest = replicas.get(0);
    RegionDescriptor region = newest.region();
    RestorePlan.Region.Builder plan = RestorePlan.Region.newBuilder()
        .setRegionId(region.id().value())
        .setRequiredLog(newest.report().getLog());
    if (!region.peers().stream().map(Peer::store).allMatch(servers::contains)) {
      // A separate store reports no volume, and may have a newer log.
      return plan.build();
    }
    if (!newest.equals(owners.get(region.range().start()))) {
      replicas.forEach(replica -> plan.addOutdated(Wire.peer(replica.peer())));
      return plan.setRequiredLog(LogPosition.newBuilder().setTerm(Long.MAX_VALUE))
          .build();
    }
    for (Replica replica : replicas) {
      Peer peer = replica.peer();
      if (replica.equals(newest) || canElect(replica, newest)) {
        plan.addVoters(Wire.peer(new Peer(peer.store(), peer.replica(), PeerRole.VOTER)));
      } else if (peer.role() == PeerRole.VOTER || !region.peers().contains(peer)) {
        plan.addOutdated(Wire.peer(peer));
      }
    }
    if (newest.report().getJoint()
        || !region.peers().stream()
            .filter(peer -> peer.role() == PeerRole.VOTER)
            .map(Wire::peer)
            .allMatch(plan.getVotersList()::contains)) {
      // Only the recovery entry has a later term.
      plan.setForced(true)
          .setRequiredLog(
              LogPosition.newBuilder().setTerm(newest.report().getLog().getTerm() + 1));
    }
    return plan.setLeastEpoch(
            Wire.epoch(new RegionEpoch(version, region.epoch().membership() + EPOCH_MARGIN)))
        .build();
  }

  /** A replica with an older epoch may lack the data of a merge, or not know the candidate. */
  private static boolean canElect(Replica voter, Replica candidate) {
    return voter.region().equals(candidate.region())
        && !voter.report().getPending()
        && voter.peer().role() == PeerRole.VOTER
        && candidate.peer().role() == PeerRole.VOTER;
  }

  private Stream<Replica> replicas() {
    return regions.values().stream().flatMap(List::stream);
  }
}
