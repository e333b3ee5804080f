package io.quorate.embedded;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.quorate.client.BlockingClient;
import io.quorate.client.BlockingWatch;
import io.quorate.client.BulkImport;
import io.quorate.client.ClientConfig;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RequestLimits;
import io.quorate.model.StoreId;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code --max-request-bytes} and {@code --max-txn-ops} far above their defaults. */
class RaisedLimitsIT {
  private static final int BYTES = 10 << 20;
  private static final int OPERATIONS = 10_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static EmbeddedCluster cluster;
  private static ManagedChannel channel;

  @BeforeAll
  static void start() {
    cluster = limited(new AtomicInteger(BYTES))
        .stores(1)
        .maxTxnOperations(OPERATIONS)
        .splitKeys("two/5")
        .start();
    channel = NettyChannelBuilder.forTarget(cluster.storeAddress(1))
        .usePlaintext()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    cluster.close();
  }

  private static EmbeddedCluster.Builder limited(AtomicInteger bytes) {
    return EmbeddedCluster.builder()
        .configureStores(config -> config.withBounds(
            0, config.limits().withRequestBytes(bytes.get()).withMemory(256 << 20, TIMEOUT)));
  }

  private static QuorateClient connect(EmbeddedCluster to) {
    return QuorateClient.open(
        ClientConfig.of(to.pdAddresses()).withTimeouts(TIMEOUT, TIMEOUT.dividedBy(8)));
  }

  private static KVGrpc.KVBlockingStub etcd() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Returns the value with which a put of a key of three bytes has this size. */
  private static Bytes value(int requestBytes) {
    byte[] bytes = new byte[requestBytes - 10];
    new Random(requestBytes).nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private static void assertRefused(RefusalCode code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            RefusedException.class, refused -> assertThat(refused.code()).isEqualTo(code));
  }

  private static TxnOp[] puts(String prefix, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> TxnOp.put(utf8(prefix + i), utf8("v")))
        .toArray(TxnOp[]::new);
  }

  private static PutRequest put(String key, Bytes value) {
    return PutRequest.newBuilder()
        .setKey(utf8(key).toByteString())
        .setValue(value.toByteString())
        .build();
  }

  private static List<WatchEvent> take(BlockingWatch watch, int count) {
    List<WatchEvent> events = new ArrayList<>();
    while (events.size() < count) {
      events.addAll(watch.poll(TIMEOUT).orElseThrow().events());
    }
    return events;
  }

  @Test
  void aNewClientImportsPutsAndWatchesValuesAtTheLimit(@TempDir Path directory) throws Exception {
    Bytes key = utf8("sdk");
    Bytes value = value(BYTES);
    try (QuorateClient client = connect(cluster);
        BulkImport load = BulkImport.open(client, directory)) {
      load.add(key, value);
      assertThatThrownBy(() -> load.add(key, value(BYTES + 1)))
          .hasMessageContaining("limit of " + BYTES);
      load.run(BulkImport.Options.DEFAULT, progress -> {});
      try (BlockingWatch watch =
          client.blocking().watch(KeyRange.single(key), WatchOptions.DEFAULT.withPrevious())) {
        assertRefused(
            RefusalCode.REQUEST_TOO_LARGE, () -> client.blocking().put(key, value(BYTES + 1)));
        client.blocking().put(key, value);
        WatchEvent event = take(watch, 1).get(0);
        assertThat(List.of(event.kv(), event.previous().orElseThrow()))
            .extracting(KeyValue::value)
            .containsOnly(value);
      }
    }
  }

  @Test
  void transactionsAtTheLimitCommitInOneRegionAndInTwo() {
    for (String prefix : List.of("one/", "two/")) {
      try (QuorateClient client = connect(cluster);
          BlockingWatch watch =
              client.blocking().watch(KeyRange.prefix(utf8(prefix)), WatchOptions.DEFAULT)) {
        BlockingClient kv = client.blocking();
        assertRefused(
            RefusalCode.TOO_MANY_OPERATIONS,
            () -> kv.txn().then(puts(prefix, OPERATIONS + 1)).commit());
        TxnResult result = kv.txn()
            .when(IntStream.range(0, OPERATIONS)
                .mapToObj(i -> Compare.absent(utf8(prefix + i)))
                .toArray(Compare[]::new))
            .then(puts(prefix, OPERATIONS))
            .commit();
        assertThat(take(watch, OPERATIONS))
            .hasSize(OPERATIONS)
            .allMatch(event -> event.kv().modRevision() == result.revision());
      }
    }
  }

  @Test
  void aTransactionOverRegionsAppendsALargeValue() {
    Bytes value = value(BYTES - 1024);
    try (QuorateClient client = connect(cluster)) {
      client
          .blocking()
          .txn()
          .then(TxnOp.append(utf8("log/"), value), TxnOp.put(utf8("z"), Bytes.EMPTY))
          .commit();
      assertThat(client.blocking().range(KeyRange.prefix(utf8("log/"))).kvs())
          .extracting(KeyValue::value)
          .containsExactly(value);
    }
  }

  @Test
  void theGatewayServesValuesAtTheLimit() throws Exception {
    PutRequest put = put("api", value(BYTES));
    long revision = etcd().put(put).getHeader().getRevision();
    assertThatThrownBy(() -> etcd().put(put("api", value(BYTES + 1))))
        .hasMessage("INVALID_ARGUMENT: etcdserver: request is too large");
    String json = "{\"key\":\"YXBp\",\"value\":\""
        + Base64.getEncoder().encodeToString(put.getValue().toByteArray()) + "\"}";
    HttpRequest post = HttpRequest.newBuilder(
            URI.create("http://" + cluster.storeAddress(1) + "/v3/kv/put"))
        .version(HttpClient.Version.HTTP_1_1)
        .header("Grpc-Timeout", "120S")
        .POST(HttpRequest.BodyPublishers.ofString(json))
        .build();
    assertThat(HttpClient.newHttpClient()
            .send(post, HttpResponse.BodyHandlers.ofString())
            .body())
        .contains("revision");
    assertThat(etcd()
            .range(RangeRequest.newBuilder().setKey(put.getKey()).build())
            .getKvs(0)
            .getValue())
        .isEqualTo(put.getValue());

    Iterator<WatchResponse> watch = ClientCalls.blockingServerStreamingCall(
        channel,
        WatchGrpc.getWatchMethod(),
        etcd().getCallOptions(),
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder()
                .setKey(put.getKey())
                .setStartRevision(revision + 1)
                .setPrevKv(true))
            .build());
    assertThat(watch.next().getCreated()).isTrue();
    assertThat(watch.next().getEvents(0).getPrevKv().getValue()).isEqualTo(put.getValue());
  }

  @Test
  void theGatewayCommitsATransactionAtBothLimits() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    Bytes value = value(1_000);
    for (int i = 0; i < OPERATIONS; i++) {
      txn.addSuccess(RequestOp.newBuilder()
          .setRequestPut(put((i % 2 == 0 ? "b/" : "y/") + i, value)));
    }
    assertThat(etcd().txn(txn.build()).getResponsesCount()).isEqualTo(OPERATIONS);
    assertThatThrownBy(() -> etcd()
            .txn(TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestTxn(txn))
                .build()))
        .hasMessage("INVALID_ARGUMENT: etcdserver: too many operations in txn request");
  }

  @Test
  void largeDataIsReplicatedMovedAndReadUnderALowerLimit() {
    AtomicInteger limit = new AtomicInteger(BYTES);
    Bytes key = utf8("key");
    Bytes longKey = utf8("x".repeat(100_000));
    Bytes value = value(BYTES);
    try (EmbeddedCluster three = limited(limit).stores(3).maxTxnOperations(5).start();
        QuorateClient client = connect(three)) {
      BlockingClient kv = client.blocking();

      three.stopStore(3);
      kv.put(longKey, key);
      kv.put(key, value);

      limit.set(50_000);
      three.startStore(3);
      awaitReplica(three, 3, key, value);
      three.startStore(4);
      await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
        RegionDescriptor region = client.placement().listRegions().join().get(0).region();
        boolean moved = region.peers().stream().anyMatch(peer -> peer.store().value() == 4);
        if (!moved) {
          client
              .placement()
              .admin()
              .movePeer(region.id(), new StoreId(1), new StoreId(4))
              .join();
        }
        return moved;
      });
      awaitReplica(three, 4, key, value);

      await()
          .atMost(TIMEOUT)
          .until(() -> client
              .placement()
              .currentLimits()
              .join()
              .equals(Optional.of(new RequestLimits(50_000, 5))));
      assertRefused(RefusalCode.REQUEST_TOO_LARGE, () -> kv.put(key, value));
      assertThat(kv.get(longKey)).map(KeyValue::value).contains(key);
      client
          .putAll(IntStream.range(0, 20)
              .boxed()
              .collect(Collectors.toMap(i -> utf8("all/" + i), i -> key)))
          .join();
      assertThat(kv.delete(key).deleted()).isOne();
    }
  }

  /** Waits until the store has applied the put, and reads the value near it. */
  private static void awaitReplica(EmbeddedCluster of, int store, Bytes key, Bytes value) {
    try (QuorateClient near = QuorateClient.open(ClientConfig.of(of.pdAddresses())
        .withTimeouts(TIMEOUT, TIMEOUT.dividedBy(8))
        .withNearStore(store))) {
      long revision = near.blocking().get(key).orElseThrow().modRevision();
      await()
          .atMost(TIMEOUT)
          .until(() -> Engines.of(of, store).regions().stream()
              .anyMatch(region -> region.lastRevision() >= revision));
      assertThat(near.blocking()
              .range(KeyRange.single(key), RangeOptions.DEFAULT.at(revision).withStale())
              .kvs())
          .extracting(KeyValue::value)
          .containsExactly(value);
    }
  }
}
