package io.quorate.placement.schedule;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.registry.RegionHealth;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.registry.RegionLoad;
import io.quorate.proto.RegionHeartbeat;
import io.quorate.proto.ServerMember;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A simulated cluster that executes operators immediately. The test defines its stores and regions.
 * Not thread-safe.
 */
final class SimPlacementCluster {
  static final long GIB = 1L << 30;

  private final Map<Long, StoreView> stores = new TreeMap<>();
  private final Map<Bytes, RegionInfo> regions = new TreeMap<>();
  private final Map<Long, Bytes> startOf = new HashMap<>();
  private long nextReplica = 1_000_000;
  private long nowNanos = 7_200_000_000_000L;
  private long round;
  private ClusterView.Busy busy = ClusterView.Busy.NONE;
  private final Map<RegionId, Set<Long>> corruptReplicas = new HashMap<>();

  void store(long id, Map<String, String> labels) {
    store(id, labels, StoreDescriptor.State.UP, StoreDescriptor.State.UP, 1_000, false);
  }

  void store(
      long id,
      Map<String, String> labels,
      StoreDescriptor.State state,
      StoreDescriptor.State liveness,
      long freeGib,
      boolean stopping) {
    stores.put(
        id,
        new StoreView(
            new StoreDescriptor(new StoreId(id), id, "h:" + id, "p:" + id, labels, state),
            liveness,
            new StoreView.Disk(1_000 * GIB, freeGib * GIB, 0),
            stopping,
            0,
            StoreView.Quota.FREE,
            StoreView.Tally.NONE));
  }

  void change(long id, StoreDescriptor.State state, StoreDescriptor.State liveness) {
    StoreView store = stores.get(id);
    if (store == null) {
      throw new IllegalArgumentException("store " + id);
    }
    store(id, store.store().labels(), state, liveness, 1_000, false);
  }

  void role(long id, ServerMember.Role role) {
    StoreView store = Objects.requireNonNull(stores.get(id));
    stores.put(
        id,
        new StoreView(
            store.store(),
            store.liveness(),
            store.disk(),
            store.stopping(),
            store.held(),
            store.quota(),
            store.tally(),
            role,
            store.saturation()));
  }

  void disk(long id, StoreView.Disk disk) {
    StoreView store = Objects.requireNonNull(stores.get(id));
    stores.put(
        id,
        new StoreView(
            store.store(),
            store.liveness(),
            disk,
            store.stopping(),
            store.held(),
            store.quota(),
            store.tally(),
            store.role(),
            store.saturation()));
  }

  void saturation(long id, Saturation saturation) {
    StoreView store = Objects.requireNonNull(stores.get(id));
    stores.put(
        id,
        new StoreView(
            store.store(),
            store.liveness(),
            store.disk(),
            store.stopping(),
            store.held(),
            store.quota(),
            store.tally(),
            store.role(),
            saturation));
  }

  /** Elects a new leader for each region whose leader's store is down, if a majority is up. */
  void elect() {
    for (RegionInfo region : List.copyOf(regions.values())) {
      List<Peer> live = region.descriptor().peers().stream()
          .filter(peer -> peer.role() == PeerRole.VOTER)
          .filter(peer -> {
            StoreView store = stores.get(peer.store().value());
            return store != null && store.isUp();
          })
          .toList();
      boolean majority = live.size() * 2 > region.descriptor().peers().size();
      boolean led = region.leader().filter(live::contains).isPresent();
      if (!led) {
        put(new RegionInfo(
            region.descriptor(),
            majority ? Optional.of(live.get(0)) : Optional.empty(),
            region.term() + 1,
            region.approximateBytes(),
            region.approximateKeys(),
            region.health(),
            region.load()));
      }
    }
  }

  void quota(long id, double add, double remove) {
    quota(id, new StoreView.Quota(add, remove));
  }

  void quota(long id, StoreView.Quota quota) {
    StoreView store = stores.get(id);
    if (store == null) {
      throw new IllegalArgumentException("store " + id);
    }
    stores.put(id, store.with(quota, store.tally()));
  }

  /** Adds a region. If {@code led} is true, the first peer is the leader. */
  void region(long id, Bytes start, Bytes end, long bytes, List<Peer> peers, boolean led) {
    put(new RegionInfo(
        new RegionDescriptor(
            new RegionId(id), KeyRange.of(start, end), new RegionEpoch(1, 1), peers),
        led ? Optional.of(peers.get(0)) : Optional.empty(),
        1,
        bytes,
        bytes >> 10));
  }

  void health(long id, Map<Long, Long> downSince, Set<Long> pending, long rangeSince) {
    RegionInfo region = region(id);
    put(new RegionInfo(
        region.descriptor(),
        region.leader(),
        region.term(),
        region.approximateBytes(),
        region.approximateKeys(),
        new RegionHealth(downSince, pending, rangeSince),
        region.load()));
  }

  void load(long id, UnaryOperator<RegionLoad> change) {
    put(with(region(id), change.apply(region(id).load())));
  }

  /** Replaces the load of every region. */
  void loads(Function<RegionInfo, RegionLoad> load) {
    regions.replaceAll((start, region) -> with(region, load.apply(region)));
  }

  Collection<RegionInfo> regions() {
    return regions.values();
  }

  private static RegionInfo with(RegionInfo region, RegionLoad load) {
    return new RegionInfo(
        region.descriptor(),
        region.leader(),
        region.term(),
        region.approximateBytes(),
        region.approximateKeys(),
        region.health(),
        load);
  }

  static RegionLoad withSplitKey(RegionLoad load, Bytes key, boolean atLimit) {
    return new RegionLoad(
        load.writtenBytes(),
        load.readBytes(),
        load.samples(),
        load.writtenKeys(),
        load.readKeys(),
        load.recentBytes(),
        load.mean(),
        key,
        atLimit);
  }

  void corrupt(long id, Set<Long> replicas) {
    corruptReplicas.put(new RegionId(id), replicas);
  }

  void busy(ClusterView.Busy now) {
    busy = now;
  }

  RegionInfo region(long id) {
    Bytes start = startOf.get(id);
    RegionInfo region = start == null ? null : regions.get(start);
    if (region == null) {
      throw new IllegalArgumentException("region " + id);
    }
    return region;
  }

  void put(RegionInfo region) {
    regions.put(region.descriptor().range().start(), region);
    startOf.put(region.descriptor().id().value(), region.descriptor().range().start());
  }

  long nowNanos() {
    return nowNanos;
  }

  void advance(long nanos) {
    nowNanos += nanos;
  }

  ClusterView view() {
    return ClusterView.of(stores.values(), List.copyOf(regions.values()), busy, nowNanos, round++)
        .withCorruptReplicas(corruptReplicas);
  }

  /** Executes all steps of an operator, unless an earlier operator has changed its regions. */
  void execute(Operator operator) {
    if (!startOf.containsKey(operator.id().value())) {
      return;
    }
    RegionInfo region = region(operator.id().value());
    for (Step step : operator.withIds(() -> nextReplica++).steps()) {
      region = after(region, step);
    }
    put(region);
  }

  /** Executes one step, and returns the region as its leader would report it. */
  RegionInfo after(RegionInfo region, Step step) {
    if (step instanceof Step.Split split) {
      return split(region, split.keys().get(0));
    }
    return step instanceof Step.Merge merge ? merge(region, merge.right()) : execute(region, step);
  }

  /** Adds the left half as a new region, and returns the right one as its store reports it. */
  private RegionInfo split(RegionInfo region, Bytes key) {
    RegionDescriptor before = region.descriptor();
    RegionEpoch epoch =
        new RegionEpoch(before.epoch().version() + 1, before.epoch().membership());
    RegionDescriptor left = new RegionDescriptor(
        new RegionId(nextReplica++),
        KeyRange.of(before.range().start(), key),
        epoch,
        before.peers());
    RegionDescriptor right = new RegionDescriptor(
        before.id(), KeyRange.of(key, before.range().end()), epoch, before.peers());
    put(RegionInfo.of(half(region, left), null, nowNanos));
    return RegionInfo.of(half(region, right), region, nowNanos);
  }

  private static RegionHeartbeat half(RegionInfo whole, RegionDescriptor part) {
    return RegionHeartbeat.newBuilder()
        .setRegion(Wire.region(part))
        .setLeader(Wire.peer(whole.leader().orElseThrow()))
        .setTerm(whole.term())
        .setApproximateBytes(whole.approximateBytes() / 2)
        .build();
  }

  private RegionInfo merge(RegionInfo left, RegionDescriptor expected) {
    Bytes start = startOf.get(expected.id().value());
    RegionInfo right = start == null ? null : regions.get(start);
    if (right == null || !right.descriptor().epoch().equals(expected.epoch())) {
      return left;
    }
    RegionDescriptor before = left.descriptor();
    KeyRange removed = right.descriptor().range();
    regions.remove(removed.start());
    startOf.remove(right.descriptor().id().value());
    return new RegionInfo(
        new RegionDescriptor(
            before.id(),
            KeyRange.of(before.range().start(), removed.end()),
            new RegionEpoch(before.epoch().version() + 1, before.epoch().membership()),
            before.peers()),
        left.leader(),
        left.term(),
        left.approximateBytes() + right.approximateBytes(),
        left.approximateKeys() + right.approximateKeys(),
        left.health(),
        left.load());
  }

  private static RegionInfo execute(RegionInfo region, Step step) {
    RegionDescriptor before = region.descriptor();
    Optional<Peer> leader = region.leader();
    if (step instanceof Step.TransferLeader transfer) {
      leader = before.peerOn(transfer.to());
    }
    List<Peer> peers = new ArrayList<>(step.after(before.peers()));
    long membership = before.epoch().membership() + (peers.equals(before.peers()) ? 0 : 1);
    for (Peer peer : peers) {
      if (peer.role() == PeerRole.VOTER && leader.isEmpty()) {
        leader = Optional.of(peer);
      }
    }
    return new RegionInfo(
        new RegionDescriptor(
            before.id(),
            before.range(),
            new RegionEpoch(before.epoch().version(), membership),
            peers),
        leader,
        region.term(),
        region.approximateBytes(),
        region.approximateKeys(),
        region.health(),
        region.load());
  }
}
