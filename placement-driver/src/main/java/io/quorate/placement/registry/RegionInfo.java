package io.quorate.placement.registry;

import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.LocatedRegion;
import io.quorate.proto.RegionHeartbeat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A region as its leader last reported it, or as recorded in the log if no leader has reported yet.
 *
 * @param descriptor range, epoch and peers
 * @param leader empty if unknown
 * @param term term of that leader; 0 if unknown
 * @param approximateBytes size of its live and old versions
 * @param approximateKeys number of its keys
 * @param health state of its replicas
 * @param load load of its leader
 * @param leases number of leases that it owns
 * @param uncounted whether its leader has not counted its data yet; the size is then an estimate,
 *     and the number of keys that of the last count
 */
public record RegionInfo(
    RegionDescriptor descriptor,
    Optional<Peer> leader,
    long term,
    long approximateBytes,
    long approximateKeys,
    RegionHealth health,
    RegionLoad load,
    int leases,
    boolean uncounted) {

  /** Creates a region that is counted. */
  public RegionInfo(
      RegionDescriptor descriptor,
      Optional<Peer> leader,
      long term,
      long approximateBytes,
      long approximateKeys,
      RegionHealth health,
      RegionLoad load,
      int leases) {
    this(descriptor, leader, term, approximateBytes, approximateKeys, health, load, leases, false);
  }

  /** Creates a region without leases. */
  public RegionInfo(
      RegionDescriptor descriptor,
      Optional<Peer> leader,
      long term,
      long approximateBytes,
      long approximateKeys,
      RegionHealth health,
      RegionLoad load) {
    this(descriptor, leader, term, approximateBytes, approximateKeys, health, load, 0);
  }

  /** Creates a region with healthy replicas and no load. */
  public RegionInfo(
      RegionDescriptor descriptor,
      Optional<Peer> leader,
      long term,
      long approximateBytes,
      long approximateKeys) {
    this(
        descriptor,
        leader,
        term,
        approximateBytes,
        approximateKeys,
        RegionHealth.FINE,
        RegionLoad.NONE);
  }

  /** Creates a region that is only known from the log. */
  public static RegionInfo silent(RegionDescriptor descriptor, long nowNanos) {
    return new RegionInfo(
        descriptor,
        Optional.empty(),
        0,
        0,
        0,
        new RegionHealth(Map.of(), Set.of(), nowNanos),
        RegionLoad.NONE);
  }

  /**
   * Creates a region from its leader's report.
   *
   * @param before previously known state
   */
  public static RegionInfo of(
      RegionHeartbeat heartbeat, @Nullable RegionInfo before, long nowNanos) {
    RegionDescriptor region = Wire.region(heartbeat.getRegion());
    // The estimate of a new leader lacks long values, so the last size of the range is better.
    long known = heartbeat.getUncounted()
            && before != null
            && before.descriptor.range().equals(region.range())
        ? before.approximateBytes
        : 0;
    return new RegionInfo(
        region,
        heartbeat.hasLeader() ? Optional.of(Wire.peer(heartbeat.getLeader())) : Optional.empty(),
        heartbeat.getTerm(),
        Math.max(known, heartbeat.getApproximateBytes()),
        heartbeat.getUncounted() && before != null
            ? before.approximateKeys()
            : heartbeat.getApproximateKeys(),
        RegionHealth.of(heartbeat, before, nowNanos),
        RegionLoad.of(heartbeat, before),
        heartbeat.getLeases(),
        heartbeat.getUncounted());
  }

  public LocatedRegion toWire() {
    LocatedRegion.Builder located = LocatedRegion.newBuilder()
        .setRegion(Wire.region(descriptor))
        .setTerm(term)
        .setApproximateBytes(approximateBytes)
        .setApproximateKeys(approximateKeys)
        .setUncounted(uncounted || term == 0)
        .addAllDownReplicas(health.downSince().keySet())
        .addAllPendingReplicas(health.pending())
        .setAppliedIndex(health.appliedIndex());
    if (load.isAny()) {
      located.setTraffic(load.toWire());
    }
    health.check().ifPresent(located::setCheck);
    leader.ifPresent(peer -> located.setLeader(Wire.peer(peer)));
    return located.build();
  }
}
