package io.quorate.placement.cluster;

import static io.quorate.model.Bytes.utf8;

import io.quorate.auth.AuthImage;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.history.GcBarrier;
import io.quorate.placement.history.History;
import io.quorate.placement.history.TimeMap;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AuthRole;
import io.quorate.proto.AuthRules;
import io.quorate.proto.AuthUser;
import io.quorate.proto.ChangeNamespaceRequest;
import io.quorate.proto.ClusterEpoch;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.PlacementPlan;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerTable;
import io.quorate.proto.SettingsRecord;
import io.quorate.testing.GoldenSample;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One value of every record in the placement driver's log, and its snapshots. */
final class PlacementSamples {
  private static final ServerTable SERVERS = ServerTable.newBuilder()
      .setVersion(1)
      .addServers(ServerMember.newBuilder()
          .setMemberId(2)
          .setName("m")
          .addPeerUrls("http://m:2380")
          .addClientUrls("http://m:2379")
          .setStoreId(3)
          .setPlacementId(4)
          .setRole(ServerMember.Role.LEARNER))
      .build();

  private static final ServerTable PLANNED = SERVERS.toBuilder()
      .setPlacement(PlacementPlan.newBuilder()
          .setSize(5)
          .setSizeChosen(true)
          .setInvitedStore(6)
          .setInvitation(7))
      .build();

  private static final SettingsRecord SETTINGS = SettingsRecord.newBuilder()
      .setVersion(2)
      .putValues("max-replicas", "5")
      .addCommanded("max-replicas")
      .build();
  private static final KeyRange RANGE = KeyRange.of(utf8("a"), utf8("m"));
  private static final StoreDescriptor STORE = new StoreDescriptor(
      new StoreId(21),
      22,
      "s1:2379",
      "s1:2380",
      Map.of("zone", "east"),
      StoreDescriptor.State.DRAINING);
  private static final RegionDescriptor REGION = new RegionDescriptor(
      new RegionId(24),
      RANGE,
      new RegionEpoch(25, 26),
      List.of(Peer.voter(27, 28), new Peer(new StoreId(29), 30, PeerRole.LEARNER)));
  private static final List<BootstrapRegion> FIRST_REGIONS =
      List.of(new BootstrapRegion(REGION, new StoreId(27)));
  private static final GcBarrier BARRIER = new GcBarrier("backup", "root", 31, 32, 33, 34);
  private static final TimeMap.Sample TIME = new TimeMap.Sample(41, 42, 43, 44);
  private static final SchedulerOverrides OVERRIDES =
      new SchedulerOverrides(new TreeMap<>(Map.of("balance-leaders", 51L)), Map.of(RANGE, 52L));
  private static final AuthImage AUTH = AuthImage.of(AuthRules.newBuilder()
      .setRevision(61)
      .setEnabled(true)
      .setNonce(62)
      .addUsers(AuthUser.newBuilder().setName("web").addRoles("app"))
      .addRoles(AuthRole.newBuilder().setName("app"))
      .build());

  private static final ChangeNamespace CREATE = new ChangeNamespace(
      ChangeNamespaceRequest.newBuilder()
          .setNonce(71)
          .setName("shop")
          .setCreate(NamespaceSettings.newBuilder()
              .setQuotaBytes(72)
              .setPort(73)
              .setRetentionMs(74)
              .setRate(75))
          .build(),
      76,
      77);

  private final List<GoldenSample> samples = new ArrayList<>();

  private PlacementSamples() {}

  static List<GoldenSample> all() {
    PlacementSamples all = new PlacementSamples();
    all.records();
    all.snapshots();
    return all.samples;
  }

  private void records() {
    add("init-cluster", new InitCluster(2, 1));
    add("register-store", new RegisterStore(STORE));
    add("bootstrap", new Bootstrap(1, 2, FIRST_REGIONS));
    add("allocate-ids", new AllocateIds(1));
    add("extend-revisions", new ExtendRevisions(1));
    add("update-regions", new UpdateRegions(List.of(REGION)));
    add(
        "change-store-state",
        new ChangeStoreState(
            STORE.id(), StoreDescriptor.State.DRAINING, StoreDescriptor.State.RETIRED));
    add("scheduler-overrides", new UpdateSchedulerOverrides(OVERRIDES));
    add("compact", new Compact(1, 2));
    add("set-gc-barrier", new SetGcBarrier(BARRIER));
    add("renew-gc-barrier", new RenewGcBarrier("backup"));
    add("delete-gc-barrier", new DeleteGcBarrier("backup", 1));
    add("revision-time", new RecordRevisionTime(TIME));
    AdministerRequest.Builder change =
        AdministerRequest.newBuilder().setAsUser("root").setNonce(1);
    change.getUserAddBuilder().setName("web").setHashedPassword("hash");
    add("change-auth", new ChangeAuth(change.build()));
    add("change-namespace", CREATE);
    ChangeNamespaceRequest.Builder closed = CREATE.request().toBuilder().setIdentity(78);
    closed.getRootBuilder().setPassword("hash").setCertificateName("admin");
    closed.getCreateBuilder().setStorageQuotaBytes(79).setAuthQuotaBytes(80).setSuspended(true);
    add("create-namespace-with-root", new ChangeNamespace(closed.build(), 76, 77));
    add("in-namespace", new InNamespace(1, new Compact(2, 3)));
    add(
        "restore-cluster-with-namespaces",
        new RestoreCluster(1, 2, 3, 4, new ClusterImage.Marks(7, 6, 5, 8), List.of(), 9));
    add("space-alarm", new SetSpaceAlarm(1, true, 2));
    add("open-namespace", new OpenNamespace(1, 2));
    add("update-servers", new UpdateServers(SERVERS));
    add("update-servers-with-plan", new UpdateServers(PLANNED));
    add("update-settings", new UpdateSettings(SETTINGS));
    add("begin-epoch", new BeginEpoch(1, 2, 3, 4));
    add(
        "restore-cluster-with-epoch",
        new RestoreCluster(
            1,
            2,
            3,
            4,
            new ClusterImage.Marks(7, 6, 5, 8),
            List.of(),
            List.of(9, 2_000_000),
            new Epoch(ClusterEpoch.newBuilder().setId(10).setFirstRevision(11).build(), 0, 0, 12)));
    add("raise-feature-level", new RaiseFeatureLevel(2));
    add(
        "restore-cluster",
        new RestoreCluster(1, 2, 3, 4, new ClusterImage.Marks(7, 6, 5, 8), List.of(STORE)));
  }

  private void snapshots() {
    Namespaces created = ClusterImage.EMPTY.with(CREATE).image().namespaces();
    ClusterImage withNamespaces = ClusterImage.EMPTY.withNamespaces(created.with(
        created.table().find(1).orElseThrow(),
        new Namespaces.Content(History.EMPTY.with(BARRIER), AUTH)));
    samples.add(GoldenSample.of(
        "snapshot-with-namespaces",
        withNamespaces,
        PlacementCodec::encodeImage,
        PlacementCodec::decodeImage));
    samples.add(GoldenSample.of(
        "snapshot-with-servers",
        ClusterImage.EMPTY.withServers(SERVERS),
        PlacementCodec::encodeImage,
        PlacementCodec::decodeImage));
    samples.add(GoldenSample.of(
        "snapshot-with-plan",
        ClusterImage.EMPTY.withServers(PLANNED),
        PlacementCodec::encodeImage,
        PlacementCodec::decodeImage));
    samples.add(GoldenSample.of(
        "snapshot-with-settings",
        ClusterImage.EMPTY.withSettings(SETTINGS),
        PlacementCodec::encodeImage,
        PlacementCodec::decodeImage));
    ClusterImage begun = ClusterImage.EMPTY.with(new BeginEpoch(1, 2, 3, 4)).image();
    samples.add(GoldenSample.of(
        "snapshot-with-epoch",
        begun.inEpoch(new Epoch(begun.epoch().identity(), 2, 4, 102), begun.lastStoreId()),
        PlacementCodec::encodeImage,
        PlacementCodec::decodeImage));
    snapshot("snapshot", new ClusterImage.Marks(7, 6, 5), AuthImage.EMPTY);
    snapshot("snapshot-with-users", new ClusterImage.Marks(7, 6, 5), AUTH);
    snapshot("snapshot-after-rebuild", new ClusterImage.Marks(7, 6, 5, 8), AUTH);
  }

  private void snapshot(String name, ClusterImage.Marks marks, AuthImage auth) {
    History history =
        new History(new TreeMap<>(Map.of("backup", BARRIER)), new TimeMap(List.of(TIME)), 9);
    ClusterImage image = new ClusterImage(
        2,
        1,
        3,
        4,
        marks,
        new TreeMap<>(Map.of(STORE.id(), STORE)),
        new TreeMap<>(Map.of(REGION.id(), REGION)),
        FIRST_REGIONS,
        OVERRIDES,
        history,
        auth);
    samples.add(
        GoldenSample.of(name, image, PlacementCodec::encodeImage, PlacementCodec::decodeImage));
  }

  private void add(String name, PlacementRecord record) {
    samples.add(GoldenSample.of(
        name, record, PlacementCodec::encode, bytes -> PlacementCodec.decode(Bytes.wrap(bytes))));
  }
}
