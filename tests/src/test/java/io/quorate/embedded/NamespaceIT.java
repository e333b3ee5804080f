package io.quorate.embedded;

import static io.quorate.embedded.NamespaceCluster.TIMEOUT;
import static io.quorate.embedded.NamespaceCluster.eventually;
import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.auth.Callers;
import io.quorate.client.BlockingClient;
import io.quorate.client.BlockingWatch;
import io.quorate.client.DeleteOptions;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.TxnOp;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.RegionId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.proto.etcd.election.CampaignRequest;
import io.quorate.proto.etcd.election.ElectionGrpc;
import io.quorate.proto.etcd.election.LeaderKey;
import io.quorate.proto.etcd.election.ProclaimRequest;
import io.quorate.proto.etcd.election.ResignRequest;
import io.quorate.proto.etcd.lock.LockGrpc;
import io.quorate.proto.etcd.lock.LockRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Namespaces beside each other on three stores. */
class NamespaceIT {
  private static final Bytes A = utf8("a");
  private static final Bytes Z = utf8("z");
  private static final Bytes RESERVED = NamespaceKeys.prefix(1).concat(A);

  private static NamespaceCluster cluster;
  private static QuorateClient operator;
  private static QuorateClient shop;
  private static QuorateClient blog;
  private static int port;

  @BeforeAll
  static void start() throws Exception {
    cluster = new NamespaceCluster(3);
    operator = cluster.operator;
    operator.blocking().put(NamespaceKeys.RESERVED.concat(utf8("mine")), A);
    assertThatThrownBy(() -> operator.namespaces().create("shop").join())
        .hasMessageContaining("\\xffmine");
    operator.blocking().deleteRange(KeyRange.ALL, DeleteOptions.DEFAULT);
    long lease = operator.blocking().leases().grant(3600).id();
    long revision =
        operator.blocking().put(Z, A, PutOptions.DEFAULT.withLease(lease)).revision();
    operator.compactAndRemove(revision, TIMEOUT).join();

    try (BlockingWatch watch =
        operator.blocking().watch(KeyRange.ALL, WatchOptions.DEFAULT.from(revision + 1))) {
      port = FreePorts.take(1).get(0);
      shop = cluster.create("shop", settings().setPort(port), "app/m");
      blog = cluster.create("blog", settings());
      // The GC safe point of `default` is above this version.
      blog.restore(List.of(new KeyValue(A, A, 1, 1, 1, 0))).join();
      // A lease and a watch from before the first namespace reach to the end of the keyspace.
      shop.blocking().put(A, A);
      operator.blocking().leases().revoke(lease);
      assertThat(nextKeys(watch)).containsExactly(Z);
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void empty() {
    List.of(operator, shop, blog)
        .forEach(client -> client.blocking().deleteRange(KeyRange.ALL, DeleteOptions.DEFAULT));
  }

  private static NamespaceSettings.Builder settings() {
    return NamespaceSettings.newBuilder();
  }

  private static List<Bytes> nextKeys(BlockingWatch watch) {
    return eventually()
        .until(
            () -> watch.poll(TIMEOUT).orElseThrow().events().stream()
                .map(event -> event.kv().key())
                .toList(),
            keys -> !keys.isEmpty());
  }

  private static List<Bytes> keys(QuorateClient client) {
    return client.blocking().range(KeyRange.ALL).kvs().stream()
        .map(KeyValue::key)
        .toList();
  }

  @Test
  void equalKeysAndLeaseIdsDoNotMeet() {
    long from = shop.blocking().snapshot().revision() + 1;
    for (QuorateClient client : List.of(operator, blog, shop)) {
      client.leases().grant(3600, -1).join();
      PutOptions leased = PutOptions.DEFAULT.withLease(-1);
      client
          .blocking()
          .txn()
          .then(TxnOp.put(A, A, leased), TxnOp.put(Z, Z, leased))
          .commit();
    }
    shop.blocking().leases().revoke(-1);
    shop.blocking().put(RESERVED, A);

    assertThat(keys(shop)).containsExactly(RESERVED);
    assertThat(shop.blocking().leases().list()).isEmpty();
    for (QuorateClient other : List.of(operator, blog)) {
      assertThat(keys(other)).containsExactly(A, Z);
      assertThat(other.blocking().leases().timeToLive(-1, true).keys()).containsExactly(A, Z);
      assertThat(other.blocking().leases().list()).containsExactly(-1L);
      try (BlockingWatch watch =
          other.blocking().watch(KeyRange.ALL, WatchOptions.DEFAULT.from(from))) {
        assertThat(nextKeys(watch)).containsExactlyInAnyOrder(A, Z);
      }
    }
  }

  @Test
  void defaultCannotReachANamespaceByItsPrefix() {
    shop.blocking().put(A, A);

    assertThat(operator.blocking().get(RESERVED)).isEmpty();
    assertThat(operator
            .blocking()
            .deleteRange(KeyRange.of(RESERVED, Bytes.EMPTY), DeleteOptions.DEFAULT)
            .deleted())
        .isZero();
    assertThatThrownBy(() -> operator
            .blocking()
            .txn()
            .then(TxnOp.put(A, Z), TxnOp.put(RESERVED, Z))
            .commit())
        .hasMessageContaining("reserved for namespaces");
    assertThat(keys(operator)).isEmpty();
    assertThat(shop.blocking().get(A).orElseThrow().value()).isEqualTo(A);
    RegionId last =
        operator.placement().lookup(Z).join().regions().get(0).region().id();
    assertThatThrownBy(() -> operator.placement().admin().merge(last).join())
        .hasMessageContaining("different namespaces");
  }

  @Test
  void thePrefixDoesNotCountAsRequestSize() {
    // The key takes three bytes of the request, and the header of the value four.
    Bytes largest = Bytes.wrap(new byte[Protocol.MAX_REQUEST_BYTES - 7]);
    blog.blocking().put(A, largest);
    assertThatThrownBy(() -> blog.blocking().put(A, largest.next()))
        .isInstanceOf(RefusedException.class);
  }

  @Test
  void compactionsAndBarriersConcernOneNamespace() {
    List<QuorateClient> all = List.of(operator, blog, shop);
    all.forEach(client -> client.blocking().put(A, A));
    long old = blog.placement()
        .history()
        .hold("backup", "test", 0, Duration.ofHours(1))
        .join();
    all.forEach(client -> client.blocking().put(A, Z));

    shop.compactAndRemove(shop.blocking().snapshot().revision(), TIMEOUT).join();

    RangeOptions past = RangeOptions.DEFAULT.at(old);
    assertThatThrownBy(() -> shop.blocking().range(KeyRange.ALL, past.withBelowCompacted()))
        .hasMessageContaining("compacted");
    assertThat(operator.blocking().range(KeyRange.ALL, past).kvs())
        .extracting(KeyValue::value)
        .containsExactly(A);
    operator
        .compactAndRemove(operator.blocking().snapshot().revision(), TIMEOUT)
        .join();
    assertThat(blog.blocking().range(KeyRange.ALL, past).kvs())
        .extracting(KeyValue::value)
        .containsExactly(A);
    blog.blocking().compact(old + 1);
    assertThatThrownBy(() -> blog.blocking().range(KeyRange.ALL, past))
        .hasMessageContaining("compacted");
  }

  @Test
  void theStoresResolveAnAbandonedTransaction() {
    cluster
        .client(cluster
            .config("shop/root")
            .withTransactions(TransactionLimits.defaults().withLockTtl(Duration.ofSeconds(1)))
            .withCommitSteps(step -> !(step instanceof CommitStep.Commit)))
        .blocking()
        .txn()
        .then(TxnOp.put(A, A), TxnOp.put(Z, Z))
        .commit();

    eventually().until(() -> shop.locks(KeyRange.ALL, 10).join().isEmpty());
    assertThat(keys(shop)).containsExactly(A, Z);
  }

  @Test
  void aStoreCoordinatesInTheNamespaceOfAWriteOnlyUser() throws Exception {
    Users.add(shop, "writer", "WRITE");
    Bytes first = utf8("app/a");
    Bytes second = utf8("app/z");
    shop.blocking().put(second, A);

    cluster
        .client(cluster.config("shop/writer"))
        .blocking()
        .txn()
        .then(TxnOp.put(first, A), TxnOp.delete(second))
        .commit();

    assertThat(keys(shop)).containsExactly(first);
    assertThat(keys(operator)).isEmpty();
  }

  @Test
  void anUnknownNameIsAnError() {
    assertThatThrownBy(() -> cluster.login("shpo/root"))
        .hasMessageContaining("authentication failed");
    assertThatThrownBy(() -> operator.namespace("shpo")).hasMessageContaining("does not exist");
    assertThatThrownBy(() -> shop.namespace("blog")).hasMessageContaining("does not exist");
    assertThatThrownBy(() -> operator
            .namespaces()
            .create("other", settings().setPort(port).build())
            .join())
        .hasMessageContaining("already has port");
    assertThatThrownBy(() -> Users.administer(operator, "user_add {name: 'shop/web'}"))
        .hasMessageContaining("selects a namespace");
  }

  @Test
  void aPortServesGrpcAndJsonAndListsItself() throws Exception {
    Channel channel = cluster.port(port);
    Metadata login = cluster.login("shop/root");
    put(NamespaceCluster.with(login, channel), A);
    HttpRequest json = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/put"))
        .version(HttpClient.Version.HTTP_1_1)
        .header("Grpc-Metadata-quorate-namespace", "2")
        .header("Authorization", login.get(Callers.TOKEN))
        .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"eg==\"}"))
        .build();
    assertThat(HttpClient.newHttpClient()
            .send(json, HttpResponse.BodyHandlers.ofString())
            .body())
        .contains("revision");

    assertThat(keys(shop)).containsExactly(A, Z);
    assertThat(ClusterGrpc.newBlockingStub(NamespaceCluster.with(login, channel))
            .memberList(MemberListRequest.getDefaultInstance())
            .getMembersList())
        .allMatch(member -> member.getClientURLs(0).endsWith(":" + port));
    assertThatThrownBy(() -> put(NamespaceCluster.with(cluster.login("blog/root"), channel), A))
        .hasMessageContaining("permission denied");
    Users.administer(shop, "enable {}");
    assertThatThrownBy(() -> put(channel, A)).hasMessageContaining("user name is empty");
    assertThatThrownBy(() -> put(NamespaceCluster.with(cluster.login("root"), channel), A))
        .hasMessageContaining("invalid auth token");
    put(NamespaceCluster.with(cluster.login("shop/root"), channel), A);
  }

  private static void put(Channel channel, Bytes key) {
    KVGrpc.newBlockingStub(channel)
        .put(PutRequest.newBuilder().setKey(key.toByteString()).build());
  }

  @ParameterizedTest
  @CsvSource({"blog,blog/root", "default,root"})
  void aQuotaRaisesTheAlarmUntilKeysAreDeleted(String name, String user) {
    BlockingClient full = operator.namespace(name).blocking();
    Channel etcd = NamespaceCluster.with(
        cluster.login(user), cluster.channel(cluster.processes.storeAddress(1)));
    full.put(A, Bytes.wrap(new byte[100_000]));
    operator.namespaces().set(name, settings().setQuotaBytes(100_000).build()).join();

    eventually()
        .untilAsserted(() ->
            assertThatThrownBy(() -> put(etcd, Z)).hasMessageContaining("database space exceeded"));
    StatusResponse status =
        MaintenanceGrpc.newBlockingStub(etcd).status(StatusRequest.getDefaultInstance());
    assertThat(status.getErrors(0)).contains("NOSPACE");
    assertThat(status.getDbSizeQuota() - (status.getDbSize() - status.getDbSizeInUse()))
        .as("the quota does not count old versions")
        .isEqualTo(100_000);
    shop.blocking().put(A, A);

    full.delete(A);
    eventually().ignoreException(StatusRuntimeException.class).untilAsserted(() -> put(etcd, Z));
    operator.namespaces().set(name, settings().setQuotaBytes(0).build()).join();
    eventually().until(() -> !operator.namespaces().show(name).join().getInfo().getNoSpace());
  }

  @Test
  void leasesWithoutKeysFillAQuota() throws Exception {
    BlockingClient full =
        cluster.create("leases", settings().setQuotaBytes(1_000)).blocking();

    eventually()
        .untilAsserted(() -> assertThatThrownBy(() -> full.leases().grant(3600))
            .hasMessageContaining("database space exceeded"));
  }

  @Test
  void requestsAboveTheRateWaitAndHistoryEndsWithTheRetention() throws Exception {
    QuorateClient slow = cluster.create("slow", settings().setRate(10).setRetentionMs(1));
    Channel etcd = NamespaceCluster.with(
        cluster.login("slow/root"), cluster.channel(cluster.processes.storeAddress(1)));
    long first = slow.blocking().put(A, A).revision();
    PutRequest request = PutRequest.newBuilder().setKey(A.toByteString()).build();

    for (Supplier<Future<?>> put : List.<Supplier<Future<?>>>of(
        () -> KVGrpc.newFutureStub(etcd).put(request), () -> slow.put(A, A))) {
      long start = System.nanoTime();
      for (Future<?> sent : Stream.generate(put).limit(32).toList()) {
        sent.get();
      }
      // Eleven requests pass at once, and eleven more if the region changes its leader.
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(950));
    }

    assertThat(slow.blocking().get(A).orElseThrow().version()).isEqualTo(65);
    eventually().until(() -> slow.placement().history().show().join().getCompacted() > first);
    assertThat(blog.placement().history().show().join().getCompacted()).isLessThan(first);
  }

  @Test
  void theRateLimitsStreamsLocksAndElectionsButNoRelease() throws Exception {
    QuorateClient client = cluster.create("limited", settings());
    Channel etcd = NamespaceCluster.with(
        cluster.login("limited/root"), cluster.channel(cluster.processes.storeAddress(1)));
    client.blocking().put(Z, Bytes.wrap(new byte[1 << 20]));
    long lease = client.blocking().leases().grant(3600).id();
    CampaignRequest.Builder campaign = CampaignRequest.newBuilder().setLease(lease);
    LeaderKey leader = ElectionGrpc.newBlockingStub(etcd)
        .campaign(campaign.setName(utf8("won").toByteString()).build())
        .getLeader();
    List<Consumer<Deadline>> calls = List.of(
        until -> KVGrpc.newBlockingStub(etcd)
            .withDeadline(until)
            .rangeStream(RangeRequest.newBuilder().setKey(A.toByteString()).build())
            .next(),
        until -> LockGrpc.newBlockingStub(etcd)
            .withDeadline(until)
            .lock(LockRequest.newBuilder()
                .setName(A.toByteString())
                .setLease(lease)
                .build()),
        until -> ElectionGrpc.newBlockingStub(etcd)
            .withDeadline(until)
            .campaign(campaign.setName(utf8("open").toByteString()).build()),
        until -> ElectionGrpc.newBlockingStub(etcd)
            .withDeadline(until)
            .proclaim(ProclaimRequest.newBuilder().setLeader(leader).build()));
    calls.forEach(call -> call.accept(Deadline.after(TIMEOUT.toSeconds(), TimeUnit.SECONDS)));

    operator.namespaces().set("limited", settings().setRate(1).build()).join();
    // The first response under the new rate takes the tokens of four minutes.
    RangeRequest large = RangeRequest.newBuilder().setKey(Z.toByteString()).build();
    eventually().untilAsserted(() -> {
      isDelayed(until -> KVGrpc.newBlockingStub(etcd).withDeadline(until).range(large));
      assertThat(calls).allMatch(NamespaceIT::isDelayed);
    });

    assertThat(ElectionGrpc.newBlockingStub(etcd)
            .withDeadlineAfter(TIMEOUT)
            .resign(ResignRequest.newBuilder().setLeader(leader).build())
            .hasHeader())
        .isTrue();
  }

  private static boolean isDelayed(Consumer<Deadline> call) {
    try {
      call.accept(Deadline.after(1, TimeUnit.SECONDS));
      return false;
    } catch (StatusRuntimeException e) {
      assertThat(e.getStatus().getCode())
          .isIn(Status.Code.DEADLINE_EXCEEDED, Status.Code.RESOURCE_EXHAUSTED);
      return true;
    }
  }

  @Test
  void aDropEndsClientsAndFreesEverythingDespiteRestarts() throws Exception {
    QuorateClient old = cluster.create("old", settings());
    int id = operator.namespaces().show("old").join().getInfo().getId();
    old.blocking().put(A, A);
    long last = old.blocking()
        .put(
            Z,
            Z,
            PutOptions.DEFAULT.withLease(old.blocking().leases().grant(3600).id()))
        .revision();
    blog.blocking().put(A, A);

    try (QuorateClient entered = operator.namespace("old");
        BlockingWatch watch =
            entered.blocking().watch(KeyRange.ALL, WatchOptions.DEFAULT.from(last))) {
      assertThat(nextKeys(watch)).containsExactly(Z);
      operator.namespaces().drop("old").join();
      assertThatThrownBy(() -> old.blocking().get(A)).isInstanceOf(RefusedException.class);
      assertThatThrownBy(() -> entered.blocking().get(A))
          .hasMessageContaining("namespace not found");
      cluster.processes.stopPd(1);
      cluster.processes.killStore(3);
      cluster.processes.startPd(1);
      cluster.processes.startStore(3);
      assertThatThrownBy(() -> nextKeys(watch)).hasMessageContaining("namespace not found");
    }

    operator.namespaces().create("old").join();
    assertThat(keys(operator.namespace("old"))).isEmpty();
    eventually().untilAsserted(() -> {
      shop.blocking().putAll(Map.of(A, A, Z, Z));
      assertThat(IntStream.rangeClosed(1, 3)
              .boxed()
              .flatMap(store -> Engines.of(cluster.processes, store).regions().stream()))
          .noneMatch(region -> NamespaceKeys.of(region.descriptor().range()) == id);
    });
    assertThat(keys(blog)).containsExactly(A);
  }

  /** With one store, the new namespace is on the store to which the old stream leads. */
  @Test
  void aClientThatWasIdleDuringADropReachesTheNewNamespaceOfThatName() throws Exception {
    try (NamespaceCluster single = new NamespaceCluster(1)) {
      QuorateClient idle = single.create("old", settings());
      int id = single.operator.namespaces().show("old").join().getInfo().getId();
      idle.blocking().put(A, A);

      single.operator.namespaces().drop("old").join();
      eventually().untilAsserted(() -> {
        single.operator.blocking().put(A, A);
        assertThat(Engines.of(single.processes, 1).regions())
            .noneMatch(region -> NamespaceKeys.of(region.descriptor().range()) == id);
      });
      single.create("old", settings()).blocking().put(A, Z);

      eventually()
          .ignoreException(RefusedException.class)
          .untilAsserted(
              () -> assertThat(idle.blocking().get(A).orElseThrow().value()).isEqualTo(Z));
    }
  }

  @Test
  void simultaneousCreationsGetDifferentRegions() {
    List<String> names = IntStream.range(0, 8).mapToObj(i -> "many-" + i).toList();

    names.stream().map(operator.namespaces()::create).toList().forEach(CompletableFuture::join);

    for (String name : names) {
      try (QuorateClient own = operator.namespace(name)) {
        own.blocking().put(utf8(name), A);
        assertThat(keys(own)).containsExactly(utf8(name));
      }
    }
  }
}
