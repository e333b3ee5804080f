package io.quorate.datamove.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.auth.AuthImage;
import io.quorate.client.CopyClients;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.UnavailableException;
import io.quorate.client.backup.BackupException;
import io.quorate.client.kv.RemovalWait;
import io.quorate.client.placement.HealthQuery;
import io.quorate.datamove.Restore;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.health.Problem;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.ClusterCounters;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.RebuildRequest;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.store.placement.MessageFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients and operators find while a restore has not finished. */
class UnfinishedRestoreIT {
  private static final String REASON = "a restore has not finished";
  private static final long LEASE = 77;
  private static final long TTL_SECONDS = 600;
  private static final int KEYS = 40;

  /** A backup of two files, which runs an action before it returns the second one. */
  private record Source(long revision, Runnable halfWay) implements BackupSource {
    static Source killed(long revision) {
      return new Source(revision, () -> {
        throw new IllegalStateException("killed");
      });
    }

    static Source whole(long revision) {
      return new Source(revision, () -> {});
    }

    /** Values are stored in place, beside their heads, or in blob files. */
    List<KeyValue> kvs() {
      return IntStream.range(0, KEYS)
          .mapToObj(i -> new KeyValue(
              Bytes.utf8(String.format(Locale.ROOT, "pods/%02d/%d", i, i % 4 == 0 ? revision : 0)),
              Bytes.utf8(Long.toString(revision).repeat(1 + i % 3 * 1_500)),
              revision - KEYS,
              revision - i,
              2,
              i % 5 == 0 ? LEASE : 0))
          .toList();
    }

    @Override
    public Manifest manifest() {
      return new Manifest(
          Manifest.FORMAT,
          "abc",
          revision,
          0,
          KEYS,
          List.of(new Manifest.BackupLease(LEASE, TTL_SECONDS)),
          List.of(file("first"), file("second")));
    }

    private static Manifest.BackupFile file(String name) {
      return new Manifest.BackupFile(name, Manifest.BackupFile.KEYS, KEYS / 2, 1, 0);
    }

    @Override
    public Optional<AuthImage> auth() {
      return Optional.of(AuthImage.EMPTY);
    }

    @Override
    public void verify(Manifest.BackupFile file) {}

    @Override
    public void read(Manifest.BackupFile file, Consumer<List<KeyValue>> each) {
      if (file.name().equals("first")) {
        each.accept(kvs().subList(0, KEYS / 2));
      } else {
        halfWay.run();
        each.accept(kvs().subList(KEYS / 2, KEYS));
      }
    }
  }

  private static EmbeddedCluster start() {
    return EmbeddedCluster.builder().stores(1).splitKeys("pods/10").start();
  }

  private static Restore restore(Source source, QuorateClient into) {
    return Restore.of(source, into).parallel(1);
  }

  private static void assertSdkIsRefused(QuorateClient client) {
    RangeOptions briefly = RangeOptions.DEFAULT.withTimeout(Duration.ofMillis(500));
    // On a busy machine, a request may end before a store has responded to it.
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> client
            .range(KeyRange.ALL, briefly)
            .handle((found, failure) -> {
              assertThat(failure).isInstanceOf(UnavailableException.class);
              return String.valueOf(failure.getMessage()).contains(REASON);
            })
            .join());
  }

  private static void assertEtcdIsRefused(EmbeddedCluster cluster) {
    ManagedChannel channel = Grpc.newChannelBuilder(
            cluster.storeAddress(1), InsecureChannelCredentials.create())
        .build();
    ByteString key = ByteString.copyFromUtf8("pods/39/0");
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
    try {
      assertThatThrownBy(() -> kv.range(
              RangeRequest.newBuilder().setKey(key).setSerializable(true).build()))
          .hasMessageContainingAll("UNAVAILABLE", REASON);
      assertThatThrownBy(() -> kv.put(PutRequest.newBuilder().setKey(key).build()))
          .hasMessageContainingAll("UNAVAILABLE", REASON);
      assertThatThrownBy(() -> LeaseGrpc.newBlockingStub(channel)
              .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build()))
          .hasMessageContainingAll("UNAVAILABLE", REASON);
    } finally {
      channel.shutdownNow();
    }
  }

  private static void assertServes(QuorateClient client, List<KeyValue> kvs) {
    assertThat(client.range(KeyRange.ALL).join().kvs()).isEqualTo(kvs);
    assertThat(client.leases().timeToLive(LEASE, true).join()).satisfies(lease -> {
      assertThat(lease.ttlSeconds()).isBetween(1L, TTL_SECONDS + 10);
      assertThat(lease.keys())
          .containsExactlyInAnyOrderElementsOf(
              kvs.stream().filter(kv -> kv.lease() != 0).map(KeyValue::key).toList());
    });
    assertThat(client.placement().history().show().join().getBarriersList()).isEmpty();
  }

  @Test
  void clusterStaysClosedThroughRestartsUntilTheRestoreIsResumed() {
    try (EmbeddedCluster cluster = start()) {
      QuorateClient client = cluster.client();
      assertThatThrownBy(restore(Source.killed(900), client)::run).hasMessage("killed");
      assertSdkIsRefused(client);

      cluster.killStore(1);
      cluster.stopPd(1);
      cluster.startPd(1);
      cluster.startStore(1);
      cluster.awaitReady(Duration.ofMinutes(1));
      assertSdkIsRefused(client);
      assertEtcdIsRefused(cluster);
      assertThat(HealthQuery.request(client.placement()).problems())
          .filteredOn(problem -> problem.severity() == Problem.Severity.CRITICAL)
          .anyMatch(problem -> problem.message().contains("revision 900 of cluster abc"));

      assertThatThrownBy(restore(Source.whole(900), client)::run).hasMessageContaining("--resume");
      assertThatThrownBy(restore(Source.whole(800), client).resume(true)::run)
          .hasMessageContainingAll("revision 900", "revision 800");
      restore(Source.whole(900), client).resume(true).run();
      assertServes(client, Source.whole(900).kvs());

      // A repetition leaves the cluster to its clients.
      client.delete(Source.whole(900).kvs().get(1).key()).join();
      restore(Source.killed(900), client).resume(true).run();
      assertThat(client.count(KeyRange.ALL).join()).isEqualTo(KEYS - 1);
    }
  }

  @Test
  void discardedRestoreMakesWayForAnOlderBackupAndWritesNothingMore() {
    try (EmbeddedCluster cluster = start()) {
      QuorateClient client = cluster.client();
      Source older = Source.whole(800);
      Source frozen = new Source(900, restore(older, client).discard(true)::run);
      assertThatThrownBy(restore(frozen, client)::run)
          .hasMessageContaining(InboundCopies.SUPERSEDED);
      assertServes(client, older.kvs());

      assertThatThrownBy(restore(Source.whole(700), client).discard(true)::run)
          .hasMessageContaining("already has keys");
      cluster.killStore(1);
      cluster.startStore(1);
      cluster.awaitReady(Duration.ofMinutes(1));
      assertThat(client.range(KeyRange.ALL).join().kvs()).isEqualTo(older.kvs());
    }
  }

  @Test
  void discardedRestoreOfANamespaceLeavesNeitherUsersNorASafePoint() {
    try (EmbeddedCluster cluster = start()) {
      cluster.client().placement().history().raiseRevision(10_000).join();
      cluster.client().namespaces().create("shop").join();
      QuorateClient shop = cluster.client().namespace("shop");
      addUser(shop, "restored");
      assertThatThrownBy(restore(Source.killed(900), shop)::run).hasMessage("killed");
      assertThatThrownBy(() -> addUser(shop, "intruder"))
          .hasMessageContaining("cannot change while a restore");

      IncompleteCopy.discard(shop, line -> {});

      assertThat(shop.placement().history().show().join().getFloor()).isLessThan(700);
      assertThat(shop.placement().auth().export().join().users()).isEmpty();
      restore(Source.whole(800), shop).run();
      assertServes(shop, Source.whole(800).kvs());
    }
  }

  @Test
  void supersededRunRemovesNoUser() {
    try (EmbeddedCluster cluster = start()) {
      QuorateClient client = cluster.client();
      assertThatThrownBy(restore(Source.killed(900), client)::run).hasMessage("killed");
      InboundCopy unfinished = CopyRun.stateOf(client);
      try (CopyRun frozen = CopyRun.begin(client, unfinished, unfinished.toBuilder(), line -> {})) {
        restore(Source.whole(900), client).resume(true).run();
        addUser(client, "live");

        assertThatThrownBy(AuthTarget.of(frozen)::removeAll)
            .hasMessageContaining(InboundCopies.SUPERSEDED);
      }
      assertThat(client.placement().auth().export().join().users()).containsOnlyKeys("live");
    }
  }

  private static void addUser(QuorateClient client, String name) {
    AuthUserAddRequest.Builder user =
        AuthUserAddRequest.newBuilder().setName(name).setPassword("password");
    client
        .placement()
        .auth()
        .administer(AdministerRequest.newBuilder().setUserAdd(user).build())
        .join();
  }

  @Test
  void restoreFailsAndStaysClosedIfItsFinalCountFindsAForeignKey() {
    try (EmbeddedCluster cluster = start();
        QuorateClient intruder = CopyClients.ofAnyRun(cluster.client())) {
      Source disturbed =
          new Source(900, () -> intruder.put(Bytes.utf8("foreign"), Bytes.EMPTY).join());

      assertThatThrownBy(restore(disturbed, cluster.client())::run)
          .isInstanceOf(BackupException.class)
          .hasMessageContaining("the backup has " + KEYS + " keys, the cluster has " + (KEYS + 1));

      assertSdkIsRefused(cluster.client());
    }
  }

  @Test
  void barrierOfAKilledRepetitionClosesNoLiveCluster() {
    try (EmbeddedCluster cluster = start()) {
      QuorateClient client = cluster.client();
      restore(Source.whole(900), client).run();
      client.put(Bytes.utf8("new"), Bytes.utf8("value")).join();
      BackupBarrier.ofRestore(client).close();

      assertThatThrownBy(restore(Source.whole(800), client).resume(true)::run)
          .hasMessageContaining("no restore is unfinished");

      IncompleteCopy.discard(client, line -> {});
      assertThat(client.count(KeyRange.ALL).join()).isEqualTo(KEYS + 1);
    }
  }

  @Test
  void operatorOpensTheIncompleteKeysAndEndsTheRestore() {
    try (EmbeddedCluster cluster = start()) {
      QuorateClient client = cluster.client();
      assertThatThrownBy(() -> IncompleteCopy.open(client, false, line -> {}))
          .isInstanceOf(BackupException.class);
      Source givenUp = new Source(900, () -> IncompleteCopy.open(client, false, line -> {}));
      assertThatThrownBy(restore(givenUp, client)::run)
          .hasMessageContaining(InboundCopies.SUPERSEDED);
      assertServes(client, givenUp.kvs().subList(0, KEYS / 2));
      assertThatThrownBy(restore(Source.whole(900), client).resume(true)::run)
          .hasMessageContaining("no restore is unfinished");
    }
  }

  private static void compactAll(QuorateClient client) {
    client.placement().history().raiseRevision(100_000).join();
    long revision = client.snapshot().join().revision();
    client.compact(revision).join();
    new RemovalWait(client.placement(), revision, Duration.ofMinutes(1)).run().join();
  }

  /** Garbage collection gets its chance between the two files. */
  private static void assertIsRestored(QuorateClient client) {
    Source source = new Source(
        900,
        () -> await()
            .during(Duration.ofSeconds(2))
            .until(() -> client.placement().history().show().join().getFloor() == 1));
    restore(source, client).run();
    assertServes(client, source.kvs());
  }

  @Test
  void compactedClusterAndNamespaceWithoutKeysTakeARestore() {
    try (EmbeddedCluster cluster = start()) {
      cluster.client().namespaces().create("shop").join();
      for (QuorateClient client :
          List.of(cluster.client().namespace("default"), cluster.client().namespace("shop"))) {
        compactAll(client);
        assertIsRestored(client);
      }
    }
  }

  @Test
  void clusterWithItsOwnHistoryIsRefusedBeforeItIsClosed() {
    try (EmbeddedCluster cluster = start()) {
      QuorateClient client = cluster.client();
      client.placement().history().raiseRevision(10_000).join();
      Bytes last = Source.whole(900).kvs().get(KEYS - 1).key();
      client.put(last, last).join();
      client.delete(last).join();
      assertThatThrownBy(restore(Source.whole(900), client)::run)
          .hasMessageContainingAll("has deleted key", "new cluster");
      compactAll(client);
      assertThatThrownBy(restore(Source.whole(900), client)::run)
          .hasMessageContainingAll("has compacted", "new cluster");
      assertThat(CopyRun.stateOf(client)).isEqualTo(InboundCopy.getDefaultInstance());

      Source later = Source.whole(900_000);
      restore(later, client).run();
      assertServes(client, later.kvs());
    }
  }

  @Test
  void clusterStaysClosedThroughARebuildOfPd(@TempDir Path directory) {
    AtomicBoolean rebuilds = new AtomicBoolean();
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .pds(1)
        .stores(1)
        .dataDir(directory)
        .configurePds(config -> rebuilds.get() ? config.withRebuild("first") : config)
        .start()) {
      QuorateClient client = cluster.client();
      assertThatThrownBy(restore(Source.killed(900), client)::run).hasMessage("killed");
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> new MessageFile<>("counters", ClusterCounters.parser())
              .read(directory.resolve("store-1"))
              .filter(counters -> counters.getCopies().getClosedCount() == 1)
              .isPresent());
      cluster.stopPd(1);
      cluster.killStore(1);
      new DirectoryStorage(directory.resolve("pd-1")).deleteAll();
      rebuilds.set(true);
      cluster.startPd(1);
      cluster.startStore(1);
      RebuildRequest finish = RebuildRequest.newBuilder().setFinish(true).build();
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() -> client.placement().recovery().rebuild(finish).join().getFinished());

      assertSdkIsRefused(client);
      restore(Source.whole(900), client).resume(true).run();
      assertServes(client, Source.whole(900).kvs());
    }
  }

  @Test
  void restoreOfAllNamespacesClosesDefaultFirst() {
    try (EmbeddedCluster cluster = start();
        QuorateClient inspector = CopyClients.ofAnyRun(cluster.client())) {
      QuorateClient client = cluster.client();
      List<NamespaceCopies.Listed> all = List.of(
          new NamespaceCopies.Listed("default", 0, 0, null, 0, 0, 0, false),
          new NamespaceCopies.Listed("shop", 0, 0, null, 0, 0, 0, false));
      var copies = new NamespaceCopies(client).restoreAll(all, (own, name) -> {
        assertSdkIsRefused(client);
        return restore(name.equals("shop") ? Source.killed(800) : Source.whole(900), own)
            .run();
      });
      assertThat(copies.leftOut()).containsOnlyKeys("shop");
      assertServes(client, Source.whole(900).kvs());
      assertSdkIsRefused(client.namespace("shop"));
      assertThat(inspector.namespace("shop").count(KeyRange.ALL).join()).isEqualTo(KEYS / 2);
    }
  }
}
