package io.quorate.client.placement;

import io.quorate.api.Api;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.LocatedRegion;
import io.quorate.proto.RegionAvailability;
import io.quorate.proto.RegionCheck;
import io.quorate.proto.RegionTraffic;
import java.util.List;
import java.util.Optional;

/**
 * A region with the state that PD knows.
 *
 * @param region newest known descriptor
 * @param leader last reported leader
 * @param term term of that leader; 0 if no leader is known
 * @param approximateBytes approximate size
 * @param approximateKeys approximate number of keys
 * @param down ids of replicas that do not respond to their leader
 * @param pending ids of replicas that lag far behind or have no data yet
 * @param check result of the last consistency check, as known by the region's leader
 * @param availability whether the region serves requests; a leader may be known although it does
 *     not
 * @param appliedIndex last log entry that the region's leader has applied; 0 if it is not known
 * @param traffic load that the region's leader serves per second
 */
@Api
public record Located(
    RegionDescriptor region,
    Optional<Peer> leader,
    long term,
    long approximateBytes,
    long approximateKeys,
    List<Long> down,
    List<Long> pending,
    Optional<RegionCheck> check,
    RegionAvailability availability,
    long appliedIndex,
    RegionTraffic traffic) {
  /** Creates a region with unknown log position and traffic. */
  public Located(
      RegionDescriptor region,
      Optional<Peer> leader,
      long term,
      long approximateBytes,
      long approximateKeys,
      List<Long> down,
      List<Long> pending,
      Optional<RegionCheck> check,
      RegionAvailability availability) {
    this(
        region,
        leader,
        term,
        approximateBytes,
        approximateKeys,
        down,
        pending,
        check,
        availability,
        0,
        RegionTraffic.getDefaultInstance());
  }

  /** Creates a region with unknown availability. */
  public Located(
      RegionDescriptor region,
      Optional<Peer> leader,
      long term,
      long approximateBytes,
      long approximateKeys,
      List<Long> down,
      List<Long> pending,
      Optional<RegionCheck> check) {
    this(
        region,
        leader,
        term,
        approximateBytes,
        approximateKeys,
        down,
        pending,
        check,
        RegionAvailability.AVAILABILITY_UNKNOWN);
  }

  public static Located of(LocatedRegion message) {
    return new Located(
        Wire.region(message.getRegion()),
        message.hasLeader() && message.getLeader().getReplicaId() != 0
            ? Optional.of(Wire.peer(message.getLeader()))
            : Optional.empty(),
        message.getTerm(),
        message.getApproximateBytes(),
        message.getApproximateKeys(),
        message.getDownReplicasList(),
        message.getPendingReplicasList(),
        message.hasCheck() ? Optional.of(message.getCheck()) : Optional.empty(),
        message.getAvailability(),
        message.getAppliedIndex(),
        message.getTraffic());
  }

  /**
   * Returns whether a leader serves the region. If PD does not know its availability yet, a known
   * leader is sufficient.
   */
  public boolean isLed() {
    return switch (availability) {
      case AVAILABLE, READ_ONLY -> true;
      case LEADERLESS -> false;
      case AVAILABILITY_UNKNOWN, UNRECOGNIZED -> leader.isPresent();
    };
  }

  /**
   * Returns whether the region refuses writes because a store with a replica has no free disk
   * space.
   */
  public boolean isReadOnly() {
    return availability == RegionAvailability.READ_ONLY;
  }
}
