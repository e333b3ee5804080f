package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.util.JsonFormat;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.client.BlockingClient;
import io.quorate.client.ClientConfig;
import io.quorate.client.DeleteOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.TxnOp;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeFeed;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchLimits;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.testing.RawHttp;
import io.quorate.testing.ReceivedResponses;
import io.quorate.testing.TextSocket;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * One deletion whose events, with the previous values, exceed the memory of its store and the
 * limits of its readers. The region is split afterwards, so the revision must also be merged from
 * two parts.
 */
class LargeRevisionIT {
  private static final int KEYS = 6000;
  private static final int VALUE_BYTES = 3000;
  private static final KeyRange RANGE = KeyRange.prefix(Bytes.utf8("k/"));
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final List<Bytes> DELETED =
      IntStream.range(0, KEYS).mapToObj(i -> Bytes.utf8("k/" + (10_000 + i))).toList();

  private static EmbeddedCluster cluster;
  private static ManagedChannel channel;
  private static QuorateClient small;
  private static long deletion;
  private static long after;

  @BeforeAll
  static void delete() {
    cluster = EmbeddedCluster.builder()
        .stores(1)
        .configureStores(config -> config.withBounds(
            config.cacheBytes(), config.limits().withMemory(16 << 20, Duration.ofSeconds(20))))
        .start();
    channel = NettyChannelBuilder.forTarget(cluster.storeAddress(1))
        .usePlaintext()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
    small = QuorateClient.open(ClientConfig.of(cluster.pdAddresses())
        .withWatch(new WatchLimits(2 << 20, 2 << 20, 1000, Duration.ofSeconds(4))));
    BlockingClient client = cluster.client().blocking();
    for (int first = 0; first < KEYS; first += 100) {
      var _ = client
          .txn()
          .then(DELETED.subList(first, first + 100).stream()
              .map(key -> TxnOp.put(key, Bytes.wrap(new byte[VALUE_BYTES])))
              .toArray(TxnOp[]::new))
          .commit();
    }
    deletion = cluster.client().deleteRange(RANGE, DeleteOptions.DEFAULT).join().revision();
    after = client.put(Bytes.utf8("k/after"), Bytes.EMPTY).revision();
    new Disturbance(cluster).split(DELETED.get(KEYS / 3));
  }

  @AfterAll
  static void stop() {
    small.close();
    channel.shutdownNow();
    cluster.close();
  }

  @Test
  void watchOfTheSdkDeliversFragments() {
    List<WatchUpdate> updates = new CopyOnWriteArrayList<>();
    try (Watch watch =
        small.watch(RANGE, WatchOptions.DEFAULT.from(deletion).withPrevious(), updates::add)) {
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> watch.revision() >= after || watch.done().isDone());
      assertThat(watch.done()).isNotDone();
    }
    assertThat(updates.stream().filter(WatchUpdate::isFragment))
        .hasSizeGreaterThan(5)
        .allMatch(update -> update.revision() == deletion - 1);
    assertDeletedThenPut(
        updates.stream().flatMap(update -> update.events().stream()).toList());
  }

  private static void assertDeletedThenPut(List<WatchEvent> events) {
    assertThat(events).hasSize(KEYS + 1);
    assertThat(events.subList(0, KEYS).stream().map(WatchEvent::key).toList()).isEqualTo(DELETED);
    assertThat(events.get(KEYS).revision()).isEqualTo(after);
  }

  @Test
  void feedContinuesFromCheckpointsInsideTheRevision() throws Exception {
    List<WatchEvent> events = new ArrayList<>();
    Checkpoint stored = Checkpoint.after(deletion - 1);
    int inside = 0;
    while (stored.revision() < after) {
      ChangeFeedOptions options =
          ChangeFeedOptions.of("restarted", RANGE).withPrevious().withFragments();
      try (ChangeFeed feed =
          ChangeFeed.open(cluster.client(), options.from(Checkpoint.parse(stored.toString())))) {
        for (int i = 0; i < 4 && stored.revision() < after; i++) {
          ChangeBatch batch = feed.poll(TIMEOUT).orElseThrow();
          events.addAll(batch.changes());
          stored = batch.checkpoint();
        }
      }
      inside += stored.isInsideRevision() ? 1 : 0;
    }
    assertThat(inside).isGreaterThan(2);
    assertDeletedThenPut(events);
  }

  private static WatchRequest create(long id, boolean fragment) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder()
            .setWatchId(id)
            .setKey(RANGE.start().toByteString())
            .setRangeEnd(RANGE.end().toByteString())
            .setStartRevision(deletion)
            .setPrevKv(true)
            .setFragment(fragment))
        .build();
  }

  private static void assertWholeRevision(WatchResponse response) {
    assertThat(response.getHeader().getRevision()).isEqualTo(deletion);
    assertThat(response.getEventsList().stream()
            .map(event -> Bytes.of(event.getKv().getKey()))
            .toList())
        .isEqualTo(DELETED);
    assertThat(response.getEventsList())
        .allMatch(event -> event.getPrevKv().getValue().size() == VALUE_BYTES);
  }

  @Test
  void etcdClientsReceiveOneResponseOrContiguousFragments() throws Exception {
    ReceivedResponses<WatchResponse> responses = new ReceivedResponses<>();
    StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel).watch(responses);
    stream.onNext(create(1, /* fragment= */ false));
    stream.onNext(create(2, /* fragment= */ true));
    Map<Long, List<WatchResponse>> byWatch = Map.of(1L, new ArrayList<>(), 2L, new ArrayList<>());
    // Each watch receives its creation, the deletion and the put.
    for (int i = 0; i < 6; i++) {
      WatchResponse first = responses.next();
      WatchResponse.Builder whole = first.toBuilder();
      for (WatchResponse part = first; part.getFragment(); ) {
        part = responses.next();
        assertThat(part.getWatchId()).isEqualTo(2);
        assertThat(part.getSerializedSize()).isLessThan(3 << 19);
        whole.addAllEvents(part.getEventsList());
      }
      Objects.requireNonNull(byWatch.get(first.getWatchId())).add(whole.build());
    }
    byWatch.forEach((id, received) -> {
      assertWholeRevision(received.get(1));
      assertThat(received.get(1).getFragment()).isEqualTo(id == 2);
      assertThat(received.get(2).getEvents(0).getKv().getModRevision()).isEqualTo(after);
    });
    stream.onError(Status.CANCELLED.asException());
  }

  @Test
  void httpClientsReceiveOneChunk() throws Exception {
    String request = JsonFormat.printer().print(create(1, /* fragment= */ false));
    try (RawHttp http =
        RawHttp.send(cluster.storeAddress(1), "POST", "/v3/watch", Map.of(), request)) {
      assertThat(http.nextChunk()).contains("\"created\":true");
      assertWholeRevisionAndNext(http.nextChunk(), http.nextChunk());
    }
  }

  @Test
  void webSocketClientsReceiveOneMessage() throws Exception {
    try (TextSocket socket = TextSocket.open(
        HttpClient.newHttpClient(), cluster.storeAddress(1) + "/v3/watch", Map.of(), List.of())) {
      socket.send(JsonFormat.printer().print(create(1, /* fragment= */ false)));
      assertThat(socket.next().orElseThrow()).contains("\"created\":true");
      assertWholeRevisionAndNext(socket.next().orElseThrow(), socket.next().orElseThrow());
    }
  }

  private static void assertWholeRevisionAndNext(String large, String next) throws Exception {
    WatchResponse.Builder response = WatchResponse.newBuilder();
    JsonFormat.parser()
        .merge(JsonParser.parseString(large).getAsJsonObject().get("result").toString(), response);
    assertWholeRevision(response.build());
    assertThat(next).contains("\"mod_revision\":\"" + after + "\"");
  }
}
