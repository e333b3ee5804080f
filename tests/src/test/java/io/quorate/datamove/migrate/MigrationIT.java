package io.quorate.datamove.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.BlockingClient;
import io.quorate.client.ClientConfig;
import io.quorate.client.CopiedChange;
import io.quorate.client.CopyClients;
import io.quorate.client.Credentials;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.kv.RemovalWait;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.client.lease.Session;
import io.quorate.client.migration.EtcdChannel;
import io.quorate.client.migration.MigrationKeys;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.Held;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.datamove.TestCluster;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.datamove.etcd.EtcdMessages;
import io.quorate.datamove.mirror.EtcdTarget;
import io.quorate.datamove.mirror.MirrorLoop;
import io.quorate.datamove.mirror.MirrorTarget;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.FreePorts;
import io.quorate.memory.RequestMemory;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.model.KeyRange;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.store.GatewayNode;
import io.quorate.store.StoreLimits;
import io.quorate.testing.AwkwardData;
import io.quorate.testing.EtcdProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves the clients of a real etcd to a cluster with several regions while they write and watch.
 */
class MigrationIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int KEYS = 3_000;
  private static final int TTL_SECONDS = 300;

  @TempDir
  Path directory;

  private final Random random = new Random(7);
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "registry/%05d", number));
  }

  private static RequestOp put(ByteString key, String value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder()
            .setKey(key)
            .setValue(ByteString.copyFromUtf8(value))
            .setLease(lease))
        .build();
  }

  /** Fills etcd with keys in transactions, some of them changed, deleted or under a lease. */
  private void fill(KVGrpc.KVBlockingStub etcd, long lease) {
    for (int from = 0; from < KEYS; from += 100) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = from; i < from + 100; i++) {
        txn.addSuccess(put(key(i), "first " + i, i % 50 == 0 ? lease : 0));
      }
      var _ = etcd.txn(txn.build());
    }
    for (int i = 0; i < 300; i++) {
      var _ = etcd.txn(TxnRequest.newBuilder()
          .addSuccess(put(key(random.nextInt(KEYS)), "second " + i, 0))
          .build());
    }
    var _ = etcd.deleteRange(
        DeleteRangeRequest.newBuilder().setKey(key(100)).setRangeEnd(key(150)).build());
  }

  private static GatewayNode gateway(EmbeddedCluster cluster, EtcdProcess etcd) {
    return gateway(cluster, etcd, Optional.empty());
  }

  private static GatewayNode gateway(
      EmbeddedCluster cluster, EtcdProcess etcd, Optional<HostPort> advertised) {
    return GatewayNode.start(
        new GatewayNode.Setup(
            HostPort.parse("127.0.0.1:0"),
            advertised,
            Optional.empty(),
            ClientConfig.of(cluster.pdAddresses()),
            StoreLimits.defaults().messageBytes(),
            Duration.ofMinutes(10),
            Optional.empty(),
            RequestMemory.ofHeap(),
            Optional.of(new GatewayNode.Forwarding(
                Endpoint.parseList(etcd.address()), TransportConfig.defaults()))),
        new SimpleMeterRegistry());
  }

  private Future<MigrationLoop.Opened> migrate(
      QuorateClient target, EtcdClient etcd, boolean cutOver, List<String> progress) {
    MigrationLoop loop = new MigrationLoop(
        new EtcdSource(etcd),
        target,
        new MigrationLoop.Settings(cutOver, 2, Duration.ofHours(1), Duration.ofSeconds(10)),
        progress::add);
    return threads.submit(loop::run);
  }

  private static EtcdClient client(EtcdProcess etcd) {
    return new EtcdClient(
        new EtcdChannel(Endpoint.parseList(etcd.address()), TransportConfig.defaults()),
        Optional.empty());
  }

  @Test
  void clientsMoveWithoutLosingAWriteOrAnEvent() throws Exception {
    Optional<Path> program = EtcdProcess.installed();
    assumeTrue(program.isPresent(), "etcd is not installed");
    try (EtcdProcess etcd = EtcdProcess.start(program.get(), directory, FreePorts.take(2));
        EmbeddedCluster cluster = EmbeddedCluster.builder()
            .stores(1)
            .splitKeys("registry/01000", "registry/02000")
            .start();
        GatewayNode gateway = gateway(cluster, etcd)) {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(etcd.channel());
      long lease = LeaseGrpc.newBlockingStub(etcd.channel())
          .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())
          .getID();
      fill(kv, lease);
      ManagedChannel channel = Grpc.newChannelBuilder(
              gateway.address(), InsecureChannelCredentials.create())
          .build();
      GatewayClients clients = new GatewayClients(channel, 3);
      clients.start(threads);
      List<String> progress = new CopyOnWriteArrayList<>();
      QuorateClient target = cluster.client();

      // The first process is stopped in the middle. What it has missed is compacted before the
      // second one begins.
      QuorateClient inspector = CopyClients.ofAnyRun(target);
      try (EtcdClient first = client(etcd)) {
        Future<MigrationLoop.Opened> interrupted = migrate(target, first, false, progress);
        Awaitility.await()
            .atMost(TIMEOUT)
            .until(
                () -> inspector.count(KeyRange.prefix(Bytes.utf8("registry/"))).join() > 500);
        interrupted.cancel(true);
      }
      assertThat(inspector.leases().timeToLive(lease, false).join().ttlSeconds())
          .as("keys under leases remain while no process migrates")
          .isGreaterThan(TTL_SECONDS + 3600);
      var deleted = kv.deleteRange(
          DeleteRangeRequest.newBuilder().setKey(key(200)).setRangeEnd(key(250)).build());
      clients.awaitWrites(50);
      long compacted = clients.lastRevision();
      var _ = kv.compact(CompactionRequest.newBuilder().setRevision(compacted).build());

      MigrationLoop.Opened opened;
      try (EtcdClient second = client(etcd)) {
        opened = migrate(target, second, true, progress).get(60, TimeUnit.SECONDS);
      }
      clients.awaitWrites(100);
      clients.stop();

      assertThat(progress).anyMatch(line -> line.contains("comparing all keys again"));
      assertThat(clients.failures()).isEmpty();
      assertThat(kv.range(RangeRequest.newBuilder().setKey(key(0)).build())
              .getHeader()
              .getRevision())
          .as("no write reached etcd after the last copied one")
          .isEqualTo(opened.revision());
      assertThat(keysAt(target, opened.revision())).isEqualTo(keys(kv, opened.revision()));
      assertThat(clients.events()).isEqualTo(clients.writes());
      assertThat(clients.writes().last()).isGreaterThan(opened.revision());
      LeaseStatus moved = target.leases().timeToLive(lease, true).join();
      assertThat(moved.keys()).isNotEmpty();
      assertThat(moved.ttlSeconds()).isBetween(1L, (long) TTL_SECONDS);
      assertThat(deleted.getDeleted()).isPositive();
      channel.shutdownNow();
      wayBack(target, etcd, opened.revision());
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void aCompactedClusterWithoutKeysTakesAMigrationWhoseBarrierFollowsEtcd() throws Exception {
    Optional<Path> program = EtcdProcess.installed();
    assumeTrue(program.isPresent(), "etcd is not installed");
    try (EtcdProcess etcd = EtcdProcess.start(program.get(), directory, FreePorts.take(2));
        EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start();
        EtcdClient source = client(etcd)) {
      QuorateClient target = cluster.client();
      target.compact(target.placement().history().raiseRevision(100_000).join()).join();
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(etcd.channel());
      fill(kv, 0);
      long filled =
          kv.range(RangeRequest.newBuilder().setKey(key(0)).build()).getHeader().getRevision();

      Future<MigrationLoop.Opened> following =
          migrate(target, source, false, new CopyOnWriteArrayList<>());
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> target.placement().history().show().join().getFloor() == filled);
      following.cancel(true);

      var _ = kv.deleteRange(
          DeleteRangeRequest.newBuilder().setKey(key(200)).setRangeEnd(key(250)).build());
      long last = migrate(target, source, true, new CopyOnWriteArrayList<>())
          .get(2, TimeUnit.MINUTES)
          .revision();
      assertThat(keysAt(target, target.snapshot().join().revision())).isEqualTo(keys(kv, last));
      assertThat(target.placement().history().show().join().getBarriersList()).isEmpty();
    } finally {
      threads.shutdownNow();
    }
  }

  /**
   * Goes through the steps of a cut-over by hand, with a process that dies in the middle of the
   * first one.
   */
  @Test
  void gatewaysReturnToEtcdOnlyAfterAFailedCutover() throws Exception {
    Optional<Path> program = EtcdProcess.installed();
    assumeTrue(program.isPresent(), "etcd is not installed");
    try (EtcdProcess etcd = EtcdProcess.start(program.get(), directory, FreePorts.take(2));
        EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      QuorateClient target = cluster.client();
      KVGrpc.KVBlockingStub old = KVGrpc.newBlockingStub(etcd.channel());
      try (GatewayNode gateway = gateway(cluster, etcd)) {
        putThrough(gateway, 1).get(60, TimeUnit.SECONDS);
        assertThat(isIn(old, 1)).isTrue();

        awaitPaused(
            target, gateway, target.put(MigrationKeys.PAUSE, Bytes.EMPTY).join().revision());
        Future<?> held = putThrough(gateway, 2);
        assertThat(isIn(old, 2)).isFalse();
        target.delete(MigrationKeys.PAUSE).join();
        held.get(60, TimeUnit.SECONDS);
        assertThat(isIn(old, 2)).isTrue();

        awaitPaused(
            target, gateway, target.put(MigrationKeys.PAUSE, Bytes.EMPTY).join().revision());
        held = putThrough(gateway, 3);
        target.put(MigrationKeys.OPEN, Bytes.utf8("1")).join();
        held.get(60, TimeUnit.SECONDS);
        assertThat(isIn(old, 3)).isFalse();
        assertThat(target.get(Bytes.of(key(3))).join()).isPresent();
      }
      assertThat(target.count(MigrationKeys.gateways()).join()).isZero();
      try (GatewayNode restarted = gateway(cluster, etcd)) {
        putThrough(restarted, 4).get(60, TimeUnit.SECONDS);
        assertThat(isIn(old, 4)).isFalse();
        assertThat(target.get(Bytes.of(key(4))).join()).isPresent();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void gatewaysWithOneAddressRegisterSeparately() throws Exception {
    Optional<HostPort> balancer = Optional.of(HostPort.parse("127.0.0.1:1"));
    try (EtcdProcess etcd = startEtcd();
        EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start();
        GatewayNode first = gateway(cluster, etcd, balancer);
        GatewayNode second = gateway(cluster, etcd, balancer)) {
      assertThat(first.address()).isEqualTo(second.address());
      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.client().count(MigrationKeys.gateways()).join() == 2);
    }
  }

  @Test
  void compactionWhileTheMigrationWaitsForItsLockDoesNoHarm() throws Exception {
    try (EtcdProcess etcd = startEtcd();
        EtcdClient client = client(etcd);
        EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start();
        Session session = cluster.client().leases().session(TTL_SECONDS).join()) {
      QuorateClient target = cluster.client();
      var _ = KVGrpc.newBlockingStub(etcd.channel())
          .put(PutRequest.newBuilder().setKey(key(1)).build());
      Held lock =
          new FairLock(target, MigrationKeys.LOCK).acquire(session, TIMEOUT).orElseThrow();
      Future<MigrationLoop.Opened> migration = threads.submit(loop(target, client, true)::run);
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> target.count(MigrationKeys.ALL).join() > 1);

      target.blocking().compact(target.blocking().snapshot().revision());
      lock.close();

      migration.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(target.get(Bytes.of(key(1))).join()).map(KeyValue::modRevision).hasValue(2L);
    }
  }

  @Test
  void compactedClusterIsRefusedWithAdvice() throws Exception {
    try (EtcdProcess etcd = startEtcd();
        EtcdClient client = client(etcd);
        EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      BlockingClient target = cluster.client().blocking();
      long revision =
          target.put(MigrationKeys.gateway("early"), Bytes.utf8("0")).revision();
      target.compact(revision);
      new RemovalWait(cluster.client().placement(), revision, TIMEOUT).run().join();

      assertThatThrownBy(loop(cluster.client(), client, true)::run)
          .hasMessageContaining("run migrate before its forwarding gateways");
    }
  }

  @Test
  void sourceThatWasSetBackIsRefused() throws Exception {
    try (EtcdProcess etcd = startEtcd();
        EtcdClient client = client(etcd);
        EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      QuorateClient target = cluster.client();
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(etcd.channel());
      ResponseHeader header =
          kv.put(PutRequest.newBuilder().setKey(key(1)).build()).getHeader();
      // The checkpoint of a history that etcd has lost, and in which it had no such key.
      long lost = header.getRevision() + 1;
      MigrationState state =
          MigrationState.start(header.getClusterId(), lost).copied(Optional.empty(), lost);
      target.put(MigrationKeys.STATE, state.encode()).join();

      assertThatThrownBy(loop(target, client, true)::run)
          .hasMessageContaining("restored from older data");

      var _ = kv.put(PutRequest.newBuilder().setKey(key(2)).build());
      assertThatThrownBy(loop(target, client, true)::run)
          .hasMessageContaining("key registry/00001 differs");
      assertThat(target.get(MigrationKeys.OPEN).join()).isEmpty();
    }
  }

  @Test
  void clusterIsReadOnlyUntilTheCutoverAndThenRefusesEarlierRuns() throws Exception {
    try (EtcdProcess etcd = startEtcd();
        EtcdClient client = client(etcd);
        EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      QuorateClient target = cluster.client();
      var _ = KVGrpc.newBlockingStub(etcd.channel())
          .put(PutRequest.newBuilder().setKey(key(1)).build());
      Future<?> following = migrate(target, client, false, new CopyOnWriteArrayList<>());
      await().atMost(TIMEOUT).until(() -> InboundCopies.isReadOnly(CopyRun.stateOf(target)));
      KeyValue live = target.get(Bytes.of(key(1))).join().orElseThrow();
      // The gateway may learn of the migration only from its store, after the retries.
      ManagedChannel channel = Grpc.newChannelBuilder(
              cluster.storeAddress(1), InsecureChannelCredentials.create())
          .build();
      assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel)
              .put(PutRequest.newBuilder().setKey(key(2)).build()))
          .hasMessageContainingAll("UNAVAILABLE", "has not been cut over");
      channel.shutdownNow();

      // The client of a process that is frozen from here on.
      QuorateClient frozen = CopyClients.ofRun(target, CopyRun.stateOf(target).getRun());
      following.cancel(true);
      loop(target, client, true).run();
      List<CopiedChange> deletion = List.of(
          new CopiedChange(new KeyValue(live.key(), Bytes.EMPTY, 0, live.modRevision() + 1, 0, 0)));
      for (QuorateClient late : List.of(frozen, target)) {
        assertThatThrownBy(late.copyChanges(deletion)::join)
            .hasMessageContaining(InboundCopies.SUPERSEDED);
      }
      assertThatThrownBy(frozen.leases().revoke(1)::join)
          .hasMessageContaining(InboundCopies.SUPERSEDED);
      assertThat(target.get(live.key()).join()).contains(live);
    } finally {
      threads.shutdownNow();
    }
  }

  private Future<?> putThrough(GatewayNode gateway, int number) {
    return threads.submit(() -> {
      ManagedChannel channel = Grpc.newChannelBuilder(
              gateway.address(), InsecureChannelCredentials.create())
          .build();
      try {
        return KVGrpc.newBlockingStub(channel)
            .put(PutRequest.newBuilder().setKey(key(number)).build());
      } finally {
        channel.shutdownNow();
      }
    });
  }

  private static boolean isIn(KVGrpc.KVBlockingStub etcd, int number) {
    return etcd.range(RangeRequest.newBuilder().setKey(key(number)).build()).getKvsCount() > 0;
  }

  private static void awaitPaused(QuorateClient target, GatewayNode gateway, long revision) {
    Bytes done = Bytes.utf8(Long.toString(revision));
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> target.range(MigrationKeys.gateways()).join().kvs().stream()
            .anyMatch(kv -> kv.value().equals(done)
                && MigrationKeys.isNamed(MigrationKeys.address(kv.key()), gateway.address())));
  }

  /** Copies what the new cluster has changed since into the old one. */
  private void wayBack(QuorateClient source, EtcdProcess etcd, long equalAt) throws Exception {
    source.put(Bytes.utf8("registry/new"), Bytes.utf8("later")).join();
    source.delete(Bytes.utf8("registry/00001")).join();
    try (EtcdClient to = client(etcd)) {
      MirrorLoop mirror = new MirrorLoop(
          source,
          new EtcdTarget(to),
          new MirrorLoop.Settings(
              "back", Bytes.EMPTY, Bytes.EMPTY, Duration.ofHours(1), Optional.of(equalAt)),
          line -> {});
      Future<?> running = threads.submit(() -> {
        mirror.run();
        return null;
      });
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> new EtcdSource(to)
                  .page(Bytes.EMPTY, 2 * KEYS).kvs().stream()
                      .filter(kv -> !kv.key().startsWith(MirrorTarget.OWN_KEYS))
                      .map(kv -> kv.key() + "=" + kv.value())
                      .toList()
                      .equals(keysAt(source, 0).stream()
                          .map(kv -> kv.key() + "=" + kv.value())
                          .toList())
              || running.isDone());
      assertThat(running.isDone()).isFalse();
      running.cancel(true);
    }
  }

  private static List<KeyValue> keysAt(QuorateClient client, long revision) {
    return client.range(KeyRange.ALL, RangeOptions.DEFAULT.at(revision)).join().kvs().stream()
        .filter(kv -> !kv.key().startsWith(MigrationKeys.PREFIX))
        .toList();
  }

  private static List<KeyValue> keys(KVGrpc.KVBlockingStub etcd, long revision) {
    ByteString all = ByteString.copyFrom(new byte[1]);
    return etcd
        .range(RangeRequest.newBuilder()
            .setKey(all)
            .setRangeEnd(all)
            .setRevision(revision)
            .build())
        .getKvsList()
        .stream()
        .map(EtcdMessages::keyValue)
        .toList();
  }

  private static MigrationLoop loop(QuorateClient target, EtcdClient etcd, boolean cutOver) {
    return new MigrationLoop(
        new EtcdSource(etcd),
        target,
        new MigrationLoop.Settings(cutOver, 2, Duration.ofHours(1), Duration.ofSeconds(30)),
        line -> {});
  }

  private EtcdProcess startEtcd() throws IOException {
    return EtcdProcess.start(
        EtcdProcess.installed().orElseThrow(),
        directory,
        FreePorts.take(2),
        "--max-request-bytes=" + TestCluster.REQUEST_BYTES);
  }

  @Test
  void awkwardDataArrivesWholeAndAsClosedAsItWas() throws Exception {
    try (EtcdProcess etcd = startEtcd();
        TestCluster target = TestCluster.start();
        // The two largest values do not fit into one message together.
        FaultyEtcd channel = new FaultyEtcd(etcd, TestCluster.REQUEST_BYTES * 3 / 2);
        EtcdClient client = new EtcdClient(
            channel, Optional.of(new EtcdClient.Login("root", AwkwardData.ROOT_PASSWORD)))) {
      AwkwardData source = new AwkwardData(etcd.channel()).write(TestCluster.REQUEST_BYTES - 100);
      source.writeMany(5_000);
      source.addUsers().addRoles().enableAuth();
      // Every lease is in its last second whenever the migration looks, as a short one often is.
      channel.responses = response ->
          response instanceof LeaseTimeToLiveResponse lease && lease.getTTL() > 0
              ? lease.toBuilder().setTTL(0).build()
              : response;
      assertThatThrownBy(loop(target.client(), client, false)::run)
          .hasMessageContainingAll("enable authentication", "--without-auth");
      assertThat(target.client().range(KeyRange.ALL).join().kvs()).isEmpty();

      target.data.addUsers().enableAuth();
      // The system's client cannot administer users.
      try (QuorateClient root = QuorateClient.open(ClientConfig.of(target.processes.pdAddresses())
          .withCredentials(Credentials.user("root", AwkwardData.ROOT_PASSWORD)))) {
        AdministerRequest.Builder call = AdministerRequest.newBuilder();
        call.getUserDeleteBuilder().setName("certified");
        root.placement().auth().administer(call.build()).join();
        channel.overloaded.set(3);
        assertThatThrownBy(loop(root, client, true)::run)
            .hasMessageContainingAll("passwords: certified", "--without-auth");
        assertThat(target.client().get(MigrationKeys.OPEN).join()).isEmpty();

        channel.responses = UnaryOperator.identity();
        source.deleteMany();
        source.writeExpiring();
        call.getUserAddBuilder().setName("certified").getOptionsBuilder().setNoPassword(true);
        root.placement().auth().administer(call.build()).join();
        await().atMost(TIMEOUT).until(() -> !source.has(AwkwardData.EXPIRING_KEY));
        loop(root, client, true).run();
      }
      target.assertHas(source.read());
      assertThat(channel.withoutLeader).isEmpty();
    }
  }

  @Test
  void aLeaseThatIsGrantedWhileLeasesAreSettledKeepsItsKeys() throws Exception {
    try (EtcdProcess etcd = startEtcd();
        EtcdClient client = client(etcd);
        EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      LeaseGrpc.LeaseBlockingStub source = LeaseGrpc.newBlockingStub(etcd.channel());
      LeaseCopies leases = new LeaseCopies(new EtcdSource(client), cluster.client());
      var ended = leases.of(source
          .leaseGrant(
              LeaseGrantRequest.newBuilder().setID(1).setTTL(TTL_SECONDS).build())
          .getID());
      var _ = source.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(ended).build());
      leases.settle(() -> leases.of(source
          .leaseGrant(
              LeaseGrantRequest.newBuilder().setID(2).setTTL(TTL_SECONDS).build())
          .getID()));
      assertThat(cluster.client().leases().list().join()).containsExactly(2L);
    }
  }

  /** Opens a watch as etcd's clients do, and returns its responses and its end. */
  private static BlockingQueue<Object> watch(Channel channel, long from) {
    BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    WatchGrpc.newStub(channel)
        .watch(new StreamObserver<WatchResponse>() {
          @Override
          public void onNext(WatchResponse response) {
            received.add(response);
          }

          @Override
          public void onError(Throwable failure) {
            received.add(failure);
          }

          @Override
          public void onCompleted() {}
        })
        .onNext(WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key(0)).setStartRevision(from))
            .build());
    return received;
  }

  @Test
  void idleWatchContinuesAfterCutover() throws Exception {
    try (EtcdProcess etcd = startEtcd();
        EtcdClient client = client(etcd);
        EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start();
        GatewayNode gateway = gateway(cluster, etcd)) {
      ManagedChannel channel = Grpc.newChannelBuilder(
              gateway.address(), InsecureChannelCredentials.create())
          .build();
      try {
        BlockingQueue<Object> before = watch(channel, 0);
        long next = ((WatchResponse) before.take()).getHeader().getRevision();
        for (int i = 1; i <= 3; i++) {
          putThrough(gateway, i).get(60, TimeUnit.SECONDS);
        }
        loop(cluster.client(), client, true).run();
        putThrough(gateway, 0).get(60, TimeUnit.SECONDS);
        while (before.poll(60, TimeUnit.SECONDS) instanceof WatchResponse progress) {
          next = progress.getHeader().getRevision();
        }
        BlockingQueue<Object> after = watch(channel, next);
        assertThat(((WatchResponse) after.take()).getCanceled()).isFalse();
        WatchResponse change = (WatchResponse) after.poll(60, TimeUnit.SECONDS);
        assertThat(change.getCompactRevision()).isZero();
        assertThat(change.getEventsCount()).isOne();
      } finally {
        channel.shutdownNow();
        threads.shutdownNow();
      }
    }
  }
}
