package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.PutResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RangeStreamResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.mvcc.KeyValue;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Sends requests over gRPC and JSON that need more memory than a small store has. Each must be
 * rejected or served completely, and all memory must be released.
 */
class RequestLimitsIT {
  private static final long MEMORY = 16 << 20;
  /** Number of values that total 2 MB. They are read page by page and served. */
  private static final int LONG_VALUES = 40;

  /** Number of values that total 8 MB. They exceed the memory for large ranges. */
  private static final int TOO_MANY = 160;

  /** More than may be deleted at once. */
  private static final int SHORT_VALUES = 27_000;

  private static SimpleMeterRegistry meters;
  private static EmbeddedCluster cluster;
  private static ManagedChannel channel;

  @BeforeAll
  static void start() {
    meters = new SimpleMeterRegistry();
    cluster = EmbeddedCluster.builder()
        .stores(1)
        .splitKeys("long/5", "many/5")
        .storeMeters(() -> meters)
        .configureStores(config -> config.withBounds(
            config.cacheBytes(), config.limits().withMemory(MEMORY, Duration.ofSeconds(20))))
        .start();
    channel = NettyChannelBuilder.forTarget(cluster.storeAddress(1))
        .usePlaintext()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
    fill("long/", LONG_VALUES, 50_000);
    fill("many/", TOO_MANY, 50_000);
    fill("short/", SHORT_VALUES, 1);
  }

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    cluster.close();
  }

  @AfterEach
  void allMemoryIsGivenBack() {
    Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
      IdleAccounts.assertEmpty(meters);
    });
  }

  private static void fill(String prefix, int keys, int valueBytes) {
    QuorateClient client = cluster.client();
    List<CompletableFuture<PutResult>> puts = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      Bytes key = Bytes.utf8(prefix + Integer.toString(100_000 + i).substring(1));
      puts.add(client.put(key, value(i, valueBytes)));
      if (puts.size() == 1_000_000 / Math.max(valueBytes, 500)) {
        puts.forEach(CompletableFuture::join);
        puts.clear();
      }
    }
    puts.forEach(CompletableFuture::join);
  }

  /** Returns values that differ only in their last byte, and not in key order. */
  private static Bytes value(int number, int bytes) {
    byte[] value = new byte[bytes];
    value[bytes - 1] = (byte) (number * 37);
    return Bytes.wrap(value);
  }

  private static RangeRequest.Builder prefix(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(Bytes.utf8(prefix).prefixEnd().toByteString());
  }

  private static void isWhole(RangeResponse response, int keys) {
    assertThat(response.getCount()).isEqualTo(keys);
    assertThat(response.getMore()).isFalse();
    assertThat(response.getHeader().getRevision()).isPositive();
    assertThat(response.getKvsList().stream().map(kv -> kv.getKey().toStringUtf8()))
        .hasSize(keys)
        .isSorted()
        .doesNotHaveDuplicates();
  }

  private static HttpResponse<String> json(RangeRequest request) throws Exception {
    return post("/v3/kv/range", JsonFormat.printer().print(request));
  }

  private static HttpResponse<String> post(String path, String body) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://" + cluster.storeAddress(1) + path))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void aLargeResponseThatFitsIsServedWhole() throws Exception {
    for (Map.Entry<String, Integer> each :
        Map.of("long/", LONG_VALUES, "short/", SHORT_VALUES).entrySet()) {
      RangeRequest request = prefix(each.getKey()).build();
      RangeResponse response = KVGrpc.newBlockingStub(channel).range(request);
      isWhole(response, each.getValue());

      HttpResponse<String> text = json(request);
      assertThat(text.statusCode()).isEqualTo(200);
      RangeResponse.Builder parsed = RangeResponse.newBuilder();
      JsonFormat.parser().merge(text.body(), parsed);
      assertThat(parsed.getKvsList()).isEqualTo(response.getKvsList());
      assertThat(parsed.getCount()).isEqualTo(response.getCount());
    }
  }

  @Test
  void limitAppliesToLargeResponses() {
    RangeResponse response = KVGrpc.newBlockingStub(channel)
        .range(prefix("long/").setLimit(LONG_VALUES - 1).build());
    assertThat(response.getKvsCount()).isEqualTo(LONG_VALUES - 1);
    assertThat(response.getCount()).isEqualTo(LONG_VALUES);
    assertThat(response.getMore()).isTrue();
    RangeResponse whole = KVGrpc.newBlockingStub(channel)
        .range(prefix("long/").setLimit(LONG_VALUES).build());
    isWhole(whole, LONG_VALUES);
  }

  @Test
  void rangeAboveTheMemoryIsServedInEveryOrder() throws Exception {
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
    List<KeyValue> all = new ArrayList<>();
    kv.rangeStream(prefix("many/").build())
        .forEachRemaining(part -> all.addAll(part.getRangeResponse().getKvsList()));
    assertThat(all).hasSize(TOO_MANY);
    RangeResponse response = kv.range(prefix("many/").build());
    isWhole(response, TOO_MANY);
    assertSame(response.getKvsList(), all);

    RangeResponse descending = kv.range(prefix("many/")
        .setSortOrder(RangeRequest.SortOrder.DESCEND)
        .setLimit(TOO_MANY - 3)
        .build());
    assertSame(
        descending.getKvsList(),
        IntStream.range(0, TOO_MANY - 3)
            .mapToObj(i -> all.get(TOO_MANY - 1 - i))
            .toList());
    assertThat(descending.getMore()).isTrue();
    assertThat(descending.getCount()).isEqualTo(TOO_MANY);

    RangeRequest.Builder byValue = prefix("many/")
        .setSortOrder(RangeRequest.SortOrder.ASCEND)
        .setSortTarget(RangeRequest.SortTarget.VALUE);
    List<KeyValue> sorted = all.stream()
        .sorted(Comparator.comparing(one -> Bytes.of(one.getValue())))
        .toList();
    assertSame(kv.range(byValue.build()).getKvsList(), sorted);
    assertSame(
        kv.range(byValue.setKeysOnly(true).build()).getKvsList(),
        sorted.stream().map(one -> one.toBuilder().clearValue().build()).toList());
  }

  /** Compares without printing megabytes of values. */
  private static void assertSame(List<KeyValue> actual, List<KeyValue> expected) {
    assertThat(actual.stream().map(one -> one.getKey().toStringUtf8()).toList())
        .isEqualTo(expected.stream().map(one -> one.getKey().toStringUtf8()).toList());
    assertThat(actual.equals(expected)).as("values and revisions are equal").isTrue();
  }

  private static RequestOp putOp(String key) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build();
  }

  private static RequestOp rangeOp(String prefix) {
    return RequestOp.newBuilder().setRequestRange(prefix(prefix)).build();
  }

  @Test
  void transactionAboveTheMemoryReturnsTheStateAtEachOperation() throws Exception {
    fill("txn/", LONG_VALUES, 50_000);
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
    TxnRequest reads = TxnRequest.newBuilder()
        .addSuccess(rangeOp("txn/"))
        .addSuccess(RequestOp.newBuilder()
            .setRequestTxn(
                TxnRequest.newBuilder().addSuccess(rangeOp("many/")).addSuccess(rangeOp("none/"))))
        .build();
    TxnResponse both = kv.txn(reads.toBuilder()
        .addSuccess(putOp("txn/new"))
        .addSuccess(rangeOp("txn/"))
        .build());
    isWhole(both.getResponses(0).getResponseRange(), LONG_VALUES);
    isWhole(both.getResponses(1).getResponseTxn().getResponses(0).getResponseRange(), TOO_MANY);
    isWhole(both.getResponses(1).getResponseTxn().getResponses(1).getResponseRange(), 0);
    assertThat(both.getResponses(2).hasResponsePut()).isTrue();
    RangeResponse last = both.getResponses(3).getResponseRange();
    isWhole(last, LONG_VALUES + 1);

    TxnResponse.Builder parsed = TxnResponse.newBuilder();
    JsonFormat.parser()
        .merge(post("/v3/kv/txn", JsonFormat.printer().print(reads)).body(), parsed);
    assertThat(parsed.getSucceeded()).isTrue();
    assertSame(parsed.getResponses(0).getResponseRange().getKvsList(), last.getKvsList());
    isWhole(parsed.getResponses(1).getResponseTxn().getResponses(0).getResponseRange(), TOO_MANY);

    DeleteRangeResponse deleted = kv.deleteRange(DeleteRangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("txn/"))
        .setRangeEnd(ByteString.copyFromUtf8("txn0"))
        .setPrevKv(true)
        .build());
    assertThat(deleted.getDeleted()).isEqualTo(LONG_VALUES + 1);
    assertSame(deleted.getPrevKvsList(), last.getKvsList());
  }

  @Test
  void aDeletionOfFewerButLongKeysNeedsLittleMemoryToo() {
    String prefix = "wide/" + "k".repeat(30_000);
    fill(prefix, 100, 1);
    KeyRange keys = KeyRange.prefix(Bytes.utf8(prefix));
    TxnResult inTransaction = cluster
        .client()
        .blocking()
        .txn()
        .then(TxnOp.delete(keys, DeleteOptions.DEFAULT))
        .commit();
    assertThat(((DeleteResult) inTransaction.results().get(0)).deleted()).isEqualTo(100);
    fill(prefix, 100, 1);
    assertThat(
            cluster.client().blocking().deleteRange(keys, DeleteOptions.DEFAULT).deleted())
        .isEqualTo(100);
    assertThat(cluster.client().blocking().count(keys)).isZero();
  }

  @Test
  void aDeletionOfMoreKeysThanFitIntoMemoryReturnsThemAll() {
    fill("gone/", SHORT_VALUES, 1);
    DeleteRangeRequest all = DeleteRangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("gone/"))
        .setRangeEnd(ByteString.copyFromUtf8("gone0"))
        .setPrevKv(true)
        .build();
    var response = KVGrpc.newBlockingStub(channel).deleteRange(all);
    assertThat(response.getDeleted()).isEqualTo(SHORT_VALUES);
    assertThat(response.getPrevKvsList()).hasSize(SHORT_VALUES);
    assertThat(cluster.client().count(KeyRange.prefix(Bytes.utf8("gone/"))).join())
        .isZero();
  }

  @Test
  void aJsonBodyMayHaveAHundredThousandValues() throws Exception {
    String most = "{\"compare\":[" + "{},".repeat(99_998) + "{}]}";
    HttpResponse<String> evaluated = post("/v3/kv/txn", most);
    assertThat(evaluated.statusCode()).isEqualTo(400);
    assertThat(evaluated.body()).contains("etcdserver: too many operations in txn request");
    HttpResponse<String> refused = post("/v3/kv/txn", most.replace("]", ",{}]"));
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body()).contains("more than 100000 values in the body");
  }

  /** Takes one page, and the next one only when it is told to. */
  private static final class PageByPage
      implements ClientResponseObserver<RangeRequest, RangeStreamResponse> {
    private final BlockingQueue<Object> responses = new LinkedBlockingQueue<>();
    private @Nullable ClientCallStreamObserver<RangeRequest> call;

    @Override
    public void beforeStart(ClientCallStreamObserver<RangeRequest> started) {
      call = started;
      started.disableAutoRequestWithInitial(1);
    }

    @Override
    public void onNext(RangeStreamResponse page) {
      responses.add(page);
    }

    @Override
    public void onError(Throwable cause) {
      responses.add(cause);
    }

    @Override
    public void onCompleted() {
      responses.add("completed");
    }

    private Object next() throws InterruptedException {
      return Objects.requireNonNull(responses.poll(60, TimeUnit.SECONDS), "no answer");
    }
  }

  /** What the stream reads is removed while its client takes the first page. */
  @Test
  void failedStreamReportsTheCauseAndReleasesItsMemory() throws Exception {
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
    fill("removed/", TOO_MANY, 50_000);
    PageByPage reader = new PageByPage();
    KVGrpc.newStub(channel).rangeStream(prefix("removed/").build(), reader);
    assertThat(reader.next()).isInstanceOf(RangeStreamResponse.class);
    long deleted = 0;
    for (int part = 0; part < TOO_MANY / 10; part++) {
      deleted = kv.deleteRange(DeleteRangeRequest.newBuilder()
              .setKey(
                  ByteString.copyFromUtf8("removed/" + String.format(Locale.ROOT, "%04d", part)))
              .setRangeEnd(ByteString.copyFromUtf8(
                  "removed/" + String.format(Locale.ROOT, "%04d", part + 1)))
              .build())
          .getHeader()
          .getRevision();
    }
    var _ = kv.compact(
        CompactionRequest.newBuilder().setRevision(deleted).setPhysical(true).build());
    Objects.requireNonNull(reader.call).request(Integer.MAX_VALUE);
    Object last = reader.next();
    while (last instanceof RangeStreamResponse) {
      last = reader.next();
    }
    assertThat(last)
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            refused -> assertThat(refused)
                .hasMessageContaining("etcdserver: mvcc: required revision has been compacted"));
  }

  @Test
  void fiftyLargeRangesAtOnceAreServedOrRefused() {
    RangeRequest request = prefix("long/").build();
    List<CompletableFuture<Status.Code>> calls = IntStream.range(0, 50)
        .mapToObj(i -> CompletableFuture.supplyAsync(
            () -> {
              try {
                isWhole(KVGrpc.newBlockingStub(channel).range(request), LONG_VALUES);
                return Status.Code.OK;
              } catch (StatusRuntimeException refused) {
                return refused.getStatus().getCode();
              }
            },
            task -> new Thread(task).start()))
        .toList();
    assertThat(calls.stream().map(CompletableFuture::join))
        .contains(Status.Code.OK)
        .allMatch(code -> code == Status.Code.OK || code == Status.Code.RESOURCE_EXHAUSTED);
  }

  @Test
  void transactionThatReadsTooMuchBetweenItsWritesWritesNothing() {
    ByteString key = ByteString.copyFromUtf8("many/first");
    TxnRequest.Builder txn = TxnRequest.newBuilder()
        .addSuccess(putOp("many/first"))
        .addSuccess(rangeOp("many/"))
        .addSuccess(putOp("many/second"));

    assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel).txn(txn.build()))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("RESOURCE_EXHAUSTED");
    assertThat(KVGrpc.newBlockingStub(channel)
            .range(RangeRequest.newBuilder().setKey(key).build())
            .getKvsCount())
        .isZero();
  }

  @Test
  void readBetweenWritesOfOneRegionIsServedOnlyIfItsMemoryIsReserved() {
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
    fill("between/", LONG_VALUES, 50_000);
    TxnRequest.Builder txn = TxnRequest.newBuilder()
        .addSuccess(putOp("between/a"))
        .addSuccess(rangeOp("between/"))
        .addSuccess(putOp("between/b"));
    TxnRequest tooLarge =
        txn.clone().addAllSuccess(Collections.nCopies(3, rangeOp("between/"))).build();

    assertThatThrownBy(() -> kv.txn(tooLarge)).hasMessageContaining("RESOURCE_EXHAUSTED");
    allMemoryIsGivenBack();
    isWhole(kv.txn(txn.build()).getResponses(1).getResponseRange(), LONG_VALUES + 1);
  }

  @Test
  void aTransactionOfOneRegionThatReadsTooMuchWritesNothing() {
    Bytes key = Bytes.utf8("many/0written");
    TxnOp half = TxnOp.range(KeyRange.prefix(Bytes.utf8("many/0")), RangeOptions.DEFAULT);
    assertThatThrownBy(() -> cluster
            .client()
            .txn()
            .then(TxnOp.put(key, Bytes.EMPTY), half, half, half)
            .commit()
            .join())
        .hasMessageContaining("divide the range");
    assertThat(cluster.client().get(key).join()).isEmpty();

    TxnResult served = cluster
        .client()
        .txn()
        .then(TxnOp.range(KeyRange.prefix(Bytes.utf8("many/0000")), RangeOptions.DEFAULT))
        .commit()
        .join();
    assertThat(served.succeeded()).isTrue();
  }

  /** Reads nothing until the test allows it. Then it counts the events of each watch. */
  private static final class LateReader
      implements ClientResponseObserver<WatchRequest, WatchResponse> {
    private final Map<Long, List<Long>> revisions = new ConcurrentHashMap<>();
    private @Nullable ClientCallStreamObserver<WatchRequest> call;
    private volatile @Nullable Throwable failure;

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> started) {
      call = started;
      started.disableAutoRequestWithInitial(0);
    }

    @Override
    public void onNext(WatchResponse response) {
      response
          .getEventsList()
          .forEach(event -> revisions
              .computeIfAbsent(response.getWatchId(), id -> new CopyOnWriteArrayList<>())
              .add(event.getKv().getModRevision()));
    }

    @Override
    public void onError(Throwable cause) {
      failure = cause;
    }

    @Override
    public void onCompleted() {}
  }

  @Test
  void fiftyWatchesThatAreNotReadHoldTheirShareAndMissNothing() {
    LateReader reader = new LateReader();
    var requests = WatchGrpc.newStub(channel).watch(reader);
    long start = KVGrpc.newBlockingStub(channel)
            .put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("watched/"))
                .build())
            .getHeader()
            .getRevision()
        + 1;
    for (int i = 0; i < 50; i++) {
      requests.onNext(WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("watched/"))
              .setRangeEnd(ByteString.copyFromUtf8("watched0"))
              .setStartRevision(start))
          .build());
    }
    fill("watched/", 60, 20_000);
    Gauge used =
        meters.get("quorate.request.memory.used").tag("part", "watch events").gauge();
    Gauge limit =
        meters.get("quorate.request.memory.limit").tag("part", "watch events").gauge();
    assertThat(used.value()).isLessThanOrEqualTo(limit.value());

    Objects.requireNonNull(reader.call).request(Integer.MAX_VALUE);
    Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
      assertThat(reader.failure).isNull();
      assertThat(reader.revisions)
          .hasSize(50)
          .allSatisfy((id, seen) ->
              assertThat(List.copyOf(seen)).hasSize(60).isSorted().doesNotHaveDuplicates());
    });
    reader.call.cancel("seen all", null);
  }
}
