package io.quorate.placement.cluster;

import io.quorate.auth.AuthImage;
import io.quorate.auth.User;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.placement.history.History;
import io.quorate.proto.AuthRules;
import io.quorate.proto.AuthUser;
import io.quorate.proto.ClusterCounters;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.ServerTable;
import io.quorate.proto.SettingsRecord;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The persistent cluster state of PD. Every member builds the same state by replaying the same log
 * records. Heartbeat data and region leaders are not part of it. Immutable.
 *
 * @param clusterId 0 until the cluster is created
 * @param featureLevel 0 until then; never decreases
 * @param lastStoreId last assigned store id
 * @param lastId last id assigned to a region or replica
 * @param marks cluster-wide revisions
 * @param stores every store that ever joined
 * @param regions newest known descriptors. After the bootstrap they cover the user keyspace, except
 *     while a split or merge is only partly reported.
 * @param founding the first regions as they were created; empty before the bootstrap
 * @param planning what administrators configured for the schedulers
 * @param history GC barriers and the times of revisions
 * @param auth users and roles
 * @param namespaces the compacted revision, the barriers and the users above are those of
 *     {@code default}
 * @param servers the members of etcd's API
 * @param epoch changes with each recovery that loses data
 * @param settings of the whole cluster; version 0 below feature level 16
 */
public record ClusterImage(
    long clusterId,
    long featureLevel,
    long lastStoreId,
    long lastId,
    Marks marks,
    SortedMap<StoreId, StoreDescriptor> stores,
    SortedMap<RegionId, RegionDescriptor> regions,
    List<BootstrapRegion> founding,
    SchedulerOverrides planning,
    History history,
    AuthImage auth,
    Namespaces namespaces,
    ServerTable servers,
    Epoch epoch,
    SettingsRecord settings) {
  /**
   * Cluster-wide revisions. None of them ever decreases.
   *
   * @param bound upper bound of all assigned revisions
   * @param compacted compacted revision: every store refuses reads below it
   * @param auth revision of the users and roles
   * @param termBase added to the terms in oracle responses, so that they exceed all terms from
   *     before the last rebuild of PD's data or the current epoch; 0 if there was neither
   */
  public record Marks(long bound, long compacted, long auth, long termBase) {
    public Marks(long bound, long compacted, long auth) {
      this(bound, compacted, auth, 0);
    }
  }

  private static final Class<?> FROZEN =
      Collections.unmodifiableSortedMap(new TreeMap<Long, Long>()).getClass();

  public static final ClusterImage EMPTY = new ClusterImage(
      0,
      0,
      0,
      0,
      new Marks(0, 0, 0),
      new TreeMap<>(),
      new TreeMap<>(),
      List.of(),
      SchedulerOverrides.NONE,
      History.EMPTY,
      AuthImage.EMPTY);

  public ClusterImage {
    stores = frozen(stores);
    regions = frozen(regions);
    founding = List.copyOf(founding);
  }

  /** Creates the state of a cluster without namespaces. */
  public ClusterImage(
      long clusterId,
      long featureLevel,
      long lastStoreId,
      long lastId,
      Marks marks,
      SortedMap<StoreId, StoreDescriptor> stores,
      SortedMap<RegionId, RegionDescriptor> regions,
      List<BootstrapRegion> founding,
      SchedulerOverrides planning,
      History history,
      AuthImage auth) {
    this(
        clusterId,
        featureLevel,
        lastStoreId,
        lastId,
        marks,
        stores,
        regions,
        founding,
        planning,
        history,
        auth,
        Namespaces.NONE,
        ServerTable.getDefaultInstance(),
        Epoch.FIRST,
        SettingsRecord.getDefaultInstance());
  }

  /**
   * Returns the state with the compacted revision, the barriers and the users of a namespace, and
   * no namespaces within it.
   */
  public ClusterImage in(int namespace) {
    if (namespace == NamespaceKeys.DEFAULT) {
      return this;
    }
    Namespaces.Content own = namespaces.content(namespace);
    long compacted =
        namespaces.table().find(namespace).map(NamespaceInfo::getCompacted).orElse(0L);
    return changed(builder -> {
      builder.marks = new Marks(marks.bound(), compacted, own.auth().revision(), marks.termBase());
      builder.history = own.history();
      builder.auth = own.auth();
      builder.namespaces = Namespaces.NONE;
    });
  }

  /** Returns the id that the next namespace receives. */
  public int nextNamespace() {
    return Math.max(namespaces.table().lastId(), epoch.lastNamespace()) + 1;
  }

  /** Returns what the stores keep for a rebuild. It changes rarely. */
  public ClusterCounters counters() {
    ClusterCounters.Builder counters =
        ClusterCounters.newBuilder().setCopies(UnfinishedCopies.of(this));
    if (settings.getVersion() != 0) {
      counters.setSettings(settings);
    }
    return counters
        .setEpoch(epoch.identity())
        .setLastStoreId(lastStoreId)
        .setLastId(lastId - lastId % (SkippedIds.REGIONS / 10))
        .setLastNamespace(nextNamespace() - 1)
        .build();
  }

  ClusterImage inEpoch(Epoch next, long lastStore) {
    long first = next.identity().getFirstRevision();
    return changed(builder -> {
      builder.epoch = next;
      builder.lastStoreId = lastStore;
      builder.marks = new Marks(first, first, marks.auth(), first);
    });
  }

  ClusterImage withServers(ServerTable next) {
    return changed(builder -> builder.servers = next);
  }

  ClusterImage withSettings(SettingsRecord next) {
    return changed(builder -> builder.settings = next);
  }

  ClusterImage withNamespaces(Namespaces next) {
    return changed(builder -> builder.namespaces = next);
  }

  /**
   * Returns an immutable sorted map, without a copy if the map already is one. The order matters:
   * replay iterates over these maps and must produce the same messages on every member.
   */
  private static <K extends Comparable<K>, V> SortedMap<K, V> frozen(SortedMap<K, V> map) {
    return map.getClass() == FROZEN ? map : Collections.unmodifiableSortedMap(new TreeMap<>(map));
  }

  /** Returns the state after the record. Deterministic. */
  public ReplayResult with(PlacementRecord record) {
    return record.replay(this);
  }

  public boolean isFounded() {
    return clusterId != 0;
  }

  public boolean isBootstrapped() {
    return !founding.isEmpty();
  }

  public long revisionBound() {
    return marks.bound();
  }

  /**
   * Returns the GC safe point: the compacted revision or the lowest GC barrier, whichever is lower.
   */
  public long gcSafePoint() {
    return history.gcSafePoint(marks.compacted());
  }

  /** Applies what the stores know about a lost cluster to this empty state. */
  ClusterImage restored(RestoreCluster cluster) {
    SortedMap<StoreId, StoreDescriptor> all = new TreeMap<>();
    cluster.stores().forEach(store -> all.put(store.id(), store));
    return changed(builder -> {
      builder.clusterId = cluster.clusterId();
      builder.featureLevel = cluster.featureLevel();
      builder.lastStoreId = cluster.lastStoreId();
      builder.lastId = cluster.lastId();
      builder.marks = cluster.marks();
      builder.stores = all;
      builder.founding = cluster.founding();
      // Above the auth revision of every copy that a store holds, so that the stores accept these
      // users and roles.
      AuthImage none = new AuthImage(
          cluster.marks().auth(), /* enabled= */ false, new TreeMap<>(), new TreeMap<>(), 0);
      // Only the end of a rebuild adds a user before this record: the root that keeps it closed.
      builder.auth = auth.users().containsKey(User.ROOT)
          ? AuthImage.of(AuthRules.newBuilder()
              .setRevision(none.revision())
              .setEnabled(true)
              .addUsers(AuthUser.newBuilder()
                  .setName(User.ROOT)
                  .addRoles(User.ROOT)
                  .setSince(none.revision())
                  .setPasswordHash(
                      Objects.requireNonNull(auth.users().get(User.ROOT)).passwordHash()))
              .build())
          : none;
      builder.namespaces =
          Namespaces.recovered(cluster.namespaces(), cluster.marks().bound(), none);
      builder.epoch = cluster.epoch();
    });
  }

  /** Returns this state without its first regions, as before the bootstrap. */
  public ClusterImage notBootstrapped() {
    return changed(builder -> builder.founding = List.of());
  }

  ClusterImage founded(long newClusterId, long newFeatureLevel) {
    return changed(builder -> {
      builder.clusterId = newClusterId;
      builder.featureLevel = newFeatureLevel;
    });
  }

  ClusterImage withFeatureLevel(long level) {
    return changed(builder -> builder.featureLevel = level);
  }

  ClusterImage withLastId(long last) {
    return changed(builder -> builder.lastId = last);
  }

  ClusterImage withRevisionBound(long bound) {
    return changed(builder ->
        builder.marks = new Marks(bound, marks.compacted(), marks.auth(), marks.termBase()));
  }

  ClusterImage withCompacted(long compacted) {
    return changed(builder ->
        builder.marks = new Marks(marks.bound(), compacted, marks.auth(), marks.termBase()));
  }

  ClusterImage withHistory(History next) {
    return changed(builder -> builder.history = next);
  }

  ClusterImage withAuth(AuthImage next) {
    return changed(builder -> {
      builder.marks =
          new Marks(marks.bound(), marks.compacted(), next.revision(), marks.termBase());
      builder.auth = next;
    });
  }

  ClusterImage withStore(StoreDescriptor store) {
    SortedMap<StoreId, StoreDescriptor> all = new TreeMap<>(stores);
    all.put(store.id(), store);
    return changed(builder -> {
      builder.lastStoreId = Math.max(lastStoreId, store.id().value());
      builder.stores = all;
    });
  }

  ClusterImage withRegions(SortedMap<RegionId, RegionDescriptor> all) {
    return changed(builder -> builder.regions = all);
  }

  ClusterImage withPlanning(SchedulerOverrides overrides) {
    return changed(builder -> builder.planning = overrides);
  }

  ClusterImage bootstrapped(List<BootstrapRegion> first, long ids) {
    SortedMap<RegionId, RegionDescriptor> all = new TreeMap<>();
    first.forEach(region -> all.put(region.descriptor().id(), region.descriptor()));
    return changed(builder -> {
      builder.lastId = ids;
      builder.regions = all;
      builder.founding = first;
    });
  }

  private ClusterImage changed(Consumer<Builder> change) {
    Builder builder = new Builder();
    change.accept(builder);
    return builder.finish();
  }

  /** A mutable copy. Used by one thread within one call. */
  private final class Builder {
    private long clusterId = ClusterImage.this.clusterId;
    private long featureLevel = ClusterImage.this.featureLevel;
    private long lastStoreId = ClusterImage.this.lastStoreId;
    private long lastId = ClusterImage.this.lastId;
    private Marks marks = ClusterImage.this.marks;
    private SortedMap<StoreId, StoreDescriptor> stores = ClusterImage.this.stores;
    private SortedMap<RegionId, RegionDescriptor> regions = ClusterImage.this.regions;
    private List<BootstrapRegion> founding = ClusterImage.this.founding;
    private SchedulerOverrides planning = ClusterImage.this.planning;
    private History history = ClusterImage.this.history;
    private AuthImage auth = ClusterImage.this.auth;
    private Namespaces namespaces = ClusterImage.this.namespaces;
    private ServerTable servers = ClusterImage.this.servers;
    private Epoch epoch = ClusterImage.this.epoch;
    private SettingsRecord settings = ClusterImage.this.settings;

    ClusterImage finish() {
      return new ClusterImage(
          clusterId,
          featureLevel,
          lastStoreId,
          lastId,
          marks,
          stores,
          regions,
          founding,
          planning,
          history,
          auth,
          namespaces,
          servers,
          epoch,
          settings);
    }
  }

  /** Estimates the heap that the users and roles of all namespaces take in a server. */
  public long authHeapBytes() {
    return auth().heapBytes()
        + namespaces().contents().values().stream()
            .mapToLong(own -> own.auth().heapBytes())
            .sum();
  }

  /** Estimates the heap of the GC barriers of all namespaces. */
  public long barrierHeapBytes() {
    return history().barrierHeapBytes()
        + namespaces().contents().values().stream()
            .mapToLong(own -> own.history().barrierHeapBytes())
            .sum();
  }
}
