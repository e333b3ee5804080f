package io.quorate.placement.schedule;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A snapshot of the cluster for the schedulers: stores with their totals, regions in key order, and
 * the regions of each store. Immutable. It is built in one pass over the regions, so that a round
 * with a hundred thousand of them is cheap.
 */
public final class ClusterView {
  /** Minimum size that a region counts with, since many empty regions are also a load. */
  static final long SIZE_MIN = 1 << 20;

  private final StoreView[] stores;
  private final int[] indexOfId;
  private final RegionInfo[] regions;
  private final int[][] held;
  private final int[][] led;
  private final int[] odd;
  private final Map<RegionId, Set<Long>> corruptReplicas;
  private final PreferredZones zones;
  private final SplitThresholds splitThresholds;
  private final Busy busy;
  private final long nowNanos;
  private final long round;

  /**
   * Regions that must not be changed now.
   *
   * @param running operators in progress
   * @param resting regions whose last operator ended recently, with a message that says so
   * @param abandoned ids of the learners whose move was given up
   */
  public record Busy(
      Map<RegionId, Operator> running, Map<RegionId, String> resting, Set<Long> abandoned) {
    public static final Busy NONE = new Busy(Map.of(), Map.of());

    public Busy {
      running = Map.copyOf(running);
      resting = Map.copyOf(resting);
      abandoned = Set.copyOf(abandoned);
    }

    public Busy(Map<RegionId, Operator> running, Map<RegionId, String> resting) {
      this(running, resting, Set.of());
    }
  }

  private ClusterView(
      StoreView[] stores,
      int[] indexOfId,
      RegionInfo[] regions,
      int[][] held,
      int[][] led,
      int[] odd,
      Map<RegionId, Set<Long>> corruptReplicas,
      PreferredZones zones,
      SplitThresholds splitThresholds,
      Busy busy,
      long nowNanos,
      long round) {
    this.stores = stores;
    this.indexOfId = indexOfId;
    this.regions = regions;
    this.held = held;
    this.led = led;
    this.odd = odd;
    this.corruptReplicas = corruptReplicas;
    this.zones = zones;
    this.splitThresholds = splitThresholds;
    this.busy = busy;
    this.nowNanos = nowNanos;
    this.round = round;
  }

  /**
   * Builds a view.
   *
   * @param facts the stores, with empty totals
   * @param reported the regions in key order
   * @param nowNanos current time of the clock used for the heartbeats
   * @param round increases by one with each scheduling round; selects where schedulers start that
   *     cannot check everything
   */
  public static ClusterView of(
      Collection<StoreView> facts,
      List<RegionInfo> reported,
      Busy busy,
      long nowNanos,
      long round) {
    RegionInfo[] regions = reported.toArray(new RegionInfo[0]);
    StoreView[] stores = facts.stream()
        .sorted((left, right) -> left.id().compareTo(right.id()))
        .toArray(StoreView[]::new);
    int[] indexOfId =
        new int[stores.length == 0 ? 0 : (int) stores[stores.length - 1].id().value() + 1];
    Arrays.fill(indexOfId, -1);
    for (int i = 0; i < stores.length; i++) {
      indexOfId[(int) stores[i].id().value()] = i;
    }
    Census census = new Census(stores.length);
    for (int i = 0; i < regions.length; i++) {
      census.count(regions[i], i, indexOfId);
    }
    for (int i = 0; i < stores.length; i++) {
      stores[i] = stores[i].with(stores[i].quota(), census.tally(i));
    }
    ClusterView counted = new ClusterView(
        stores,
        indexOfId,
        regions,
        census.held(),
        census.led(),
        census.odd(),
        Map.of(),
        PreferredZones.NONE,
        SplitThresholds.UNKNOWN,
        busy,
        nowNanos,
        round);
    return busy.running().isEmpty() ? counted : counted.withInfluence();
  }

  private ClusterView withInfluence() {
    SchedulingPlan schedulingPlan = new SchedulingPlan(this);
    for (RegionInfo region : regions) {
      Operator running = busy.running().get(region.descriptor().id());
      if (running != null) {
        schedulingPlan.influence(running, region, /* admitted= */ true);
      }
    }
    return with(schedulingPlan.stores(), busy);
  }

  /** Returns the view as if these operators were running. */
  public ClusterView with(Collection<Operator> planned) {
    if (planned.isEmpty()) {
      return this;
    }
    SchedulingPlan schedulingPlan = new SchedulingPlan(this);
    Map<RegionId, Operator> running = new HashMap<>(busy.running());
    for (Operator operator : planned) {
      running.put(operator.region().descriptor().id(), operator);
      schedulingPlan.influence(operator, operator.region(), /* admitted= */ false);
    }
    return with(schedulingPlan.stores(), new Busy(running, busy.resting(), busy.abandoned()));
  }

  /**
   * Returns the view without store limits, copy slots and retry pauses, which only delay operators.
   */
  public ClusterView withoutLimits() {
    return with(
        Arrays.stream(stores)
            .map(store -> store.with(store.quota().withoutLimits(), store.tally()))
            .toArray(StoreView[]::new),
        new Busy(busy.running(), Map.of(), busy.abandoned()));
  }

  ClusterView with(StoreView[] changed, Busy nowBusy) {
    return new ClusterView(
        changed,
        indexOfId,
        regions,
        held,
        led,
        odd,
        corruptReplicas,
        zones,
        splitThresholds,
        nowBusy,
        nowNanos,
        round);
  }

  /** Returns the view with these damaged replicas: their data differs from their leaders'. */
  public ClusterView withCorruptReplicas(Map<RegionId, Set<Long>> replicas) {
    return new ClusterView(
        stores,
        indexOfId,
        regions,
        held,
        led,
        odd,
        Map.copyOf(replicas),
        zones,
        splitThresholds,
        busy,
        nowNanos,
        round);
  }

  public ClusterView withZones(PreferredZones preferred) {
    return new ClusterView(
        stores,
        indexOfId,
        regions,
        held,
        led,
        odd,
        corruptReplicas,
        preferred,
        splitThresholds,
        busy,
        nowNanos,
        round);
  }

  public ClusterView withSplitThresholds(SplitThresholds lowest) {
    return new ClusterView(
        stores,
        indexOfId,
        regions,
        held,
        led,
        odd,
        corruptReplicas,
        zones,
        lowest,
        busy,
        nowNanos,
        round);
  }

  SplitThresholds splitThresholds() {
    return splitThresholds;
  }

  PreferredZones zones() {
    return zones;
  }

  /**
   * Returns whether a transfer for balance would not take the leader out of the region's preferred
   * zone.
   */
  boolean keepsZone(RegionInfo region, int from, int to) {
    KeyRange range = region.descriptor().range();
    return !zones.contains(range, stores[from].store())
        || zones.contains(range, stores[to].store());
  }

  boolean hasCorrupt() {
    return !corruptReplicas.isEmpty();
  }

  /**
   * Returns the region's replicas whose data differs from the leader's, as reported by their
   * stores.
   */
  Set<Long> corruptReplicas(RegionId region) {
    return corruptReplicas.isEmpty() ? Set.of() : corruptReplicas.getOrDefault(region, Set.of());
  }

  public int storeCount() {
    return stores.length;
  }

  public StoreView store(int index) {
    return stores[index];
  }

  StoreView[] storesCopy() {
    return stores.clone();
  }

  public List<StoreView> stores() {
    return List.of(stores);
  }

  public Optional<StoreView> store(StoreId id) {
    int index = indexOf(id);
    return index < 0 ? Optional.empty() : Optional.of(stores[index]);
  }

  /** Returns the index of the store in this view; -1 if it is unknown. */
  public int indexOf(StoreId id) {
    return id.value() >= 0 && id.value() < indexOfId.length ? indexOfId[(int) id.value()] : -1;
  }

  public int regionCount() {
    return regions.length;
  }

  public RegionInfo region(int index) {
    return regions[index];
  }

  /** Searches all regions. For single requests only, not for planning. */
  public Optional<RegionInfo> region(RegionId id) {
    return Arrays.stream(regions)
        .filter(region -> region.descriptor().id().equals(id))
        .findFirst();
  }

  /** Returns the indexes of the regions that have a replica on the store. */
  int[] held(int store) {
    return held[store];
  }

  /** Returns the indexes of the regions whose leader is on the store. */
  int[] led(int store) {
    return led[store];
  }

  /**
   * Returns the indexes of irregular regions in ascending order. They have another number of
   * replicas than the first region, or a replica that is a learner, down, or on an unknown store.
   * All other regions differ only in their stores.
   */
  int[] odd() {
    return odd;
  }

  public Busy busy() {
    return busy;
  }

  public long nowNanos() {
    return nowNanos;
  }

  public long round() {
    return round;
  }

  static long size(RegionInfo region) {
    return Math.max(SIZE_MIN, region.approximateBytes());
  }

  /** Returns the share of regions whose leader has reported since this PD became the leader. */
  public double reportedShare() {
    int reported = 0;
    for (RegionInfo region : regions) {
      reported += region.leader().isPresent() ? 1 : 0;
    }
    return regions.length == 0 ? 1 : (double) reported / regions.length;
  }

  /** Totals of one pass over the regions. */
  private static final class Census {
    private final IndexList[] held;
    private final IndexList[] led;
    private final IndexList odd = new IndexList();
    private int usual = -1;
    private final long[] bytes;
    private final int[] pending;
    private final double[] leaderLoad;
    private final double[] writeLoad;

    Census(int stores) {
      held = IndexList.many(stores);
      led = IndexList.many(stores);
      bytes = new long[stores];
      pending = new int[stores];
      leaderLoad = new double[stores];
      writeLoad = new double[stores];
    }

    void count(RegionInfo region, int index, int[] indexOfId) {
      long size = size(region);
      List<Peer> peers = region.descriptor().peers();
      boolean someLag = !region.health().pending().isEmpty();
      usual = usual < 0 ? peers.size() : usual;
      boolean isOdd = peers.size() != usual || !region.health().downSince().isEmpty();
      for (int i = 0; i < peers.size(); i++) {
        Peer peer = peers.get(i);
        int store = at(peer.store(), indexOfId);
        isOdd |= store < 0 || peer.role() != PeerRole.VOTER;
        if (store >= 0) {
          held[store].add(index);
          bytes[store] += size;
          writeLoad[store] += region.load().mean().written();
          if (someLag && region.health().pending().contains(peer.replica())) {
            pending[store]++;
          }
        }
      }
      if (isOdd) {
        odd.add(index);
      }
      Peer leader = region.leader().orElse(null);
      int store = leader == null ? -1 : at(leader.store(), indexOfId);
      if (store >= 0) {
        led[store].add(index);
        leaderLoad[store] += region.load().mean().bytes();
      }
    }

    private static int at(StoreId id, int[] indexOfId) {
      return id.value() < indexOfId.length ? indexOfId[(int) id.value()] : -1;
    }

    StoreView.Tally tally(int store) {
      return new StoreView.Tally(
          led[store].size,
          held[store].size,
          bytes[store],
          pending[store],
          0,
          leaderLoad[store],
          writeLoad[store]);
    }

    int[] odd() {
      return odd.toArray();
    }

    int[][] held() {
      return Arrays.stream(held).map(IndexList::toArray).toArray(int[][]::new);
    }

    int[][] led() {
      return Arrays.stream(led).map(IndexList::toArray).toArray(int[][]::new);
    }
  }

  /** A growing list of ints. */
  private static final class IndexList {
    private int[] items = new int[16];
    private int size;

    static IndexList[] many(int count) {
      IndexList[] lists = new IndexList[count];
      for (int i = 0; i < count; i++) {
        lists[i] = new IndexList();
      }
      return lists;
    }

    void add(int item) {
      if (size == items.length) {
        items = Arrays.copyOf(items, size * 2);
      }
      items[size++] = item;
    }

    int[] toArray() {
      return Arrays.copyOf(items, size);
    }
  }
}
