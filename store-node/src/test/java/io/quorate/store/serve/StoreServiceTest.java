package io.quorate.store.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.admission.FairQueue;
import io.quorate.client.transport.IoThreads;
import io.quorate.memory.Spool;
import io.quorate.model.HostPort;
import io.quorate.model.KeepAlive;
import io.quorate.model.Protocol;
import io.quorate.model.StoreId;
import io.quorate.namespace.Tenants;
import io.quorate.proto.Envelope;
import io.quorate.proto.GetRequest;
import io.quorate.proto.GetResponse;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.RequestBatch;
import io.quorate.proto.Response;
import io.quorate.proto.ResponseBatch;
import io.quorate.proto.StoreServiceGrpc;
import io.quorate.store.StoreIdentity;
import io.quorate.store.StoreLimits;
import io.quorate.store.listen.ListenerHost;
import io.quorate.store.listen.NetworkBytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the store's request limits over a real connection, with regions that respond on command of
 * the test.
 */
class StoreServiceTest {
  private static final StoreIdentity SELF = new StoreIdentity(5, new StoreId(2), 77);
  private static final StoreLimits LIMITS =
      new StoreLimits(1000, 1 << 20, 8, 1_000_000, 1 << 20, 1 << 20);

  /** Holds requests back until the test releases their responses. */
  private static final class SimRegions implements RegionDispatch {
    private final Map<Long, Consumer<Response>> held = new ConcurrentHashMap<>();

    @Override
    public void handle(Envelope envelope, Request request, Consumer<Response> sink) {
      if (request.getRegionId() == 1) {
        sink.accept(respond(request.getRequestId()));
      } else {
        held.put(request.getRequestId(), sink);
      }
    }

    void respondToAll() {
      held.forEach((id, sink) -> sink.accept(respond(id)));
      held.clear();
    }

    private static Response respond(long id) {
      return Response.newBuilder()
          .setRequestId(id)
          .setGet(GetResponse.getDefaultInstance())
          .build();
    }
  }

  private final SimRegions regions = new SimRegions();
  private final AtomicBoolean busy = new AtomicBoolean();
  private final StoreService service = new StoreService(
      new EnvelopeCheck(SELF),
      selection ->
          new StreamGuard(new AccessGuard(regions, Optional.empty()), UnaryOperator.identity()),
      LIMITS,
      LIMITS.memory(Spool.temporary()),
      busy::get,
      Tenants.BY_USER_OR_CLIENT,
      region -> Optional.empty());
  private final Queue<ResponseBatch> batches = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean completed = new AtomicBoolean();
  private final IoThreads threads = new IoThreads(1, "test-port");
  private ListenerHost listener;
  private ManagedChannel channel;
  private StreamObserver<RequestBatch> stream;

  @BeforeEach
  void connect() {
    listener = ListenerHost.bind(
        threads,
        new HostPort("127.0.0.1", 0),
        InsecureServerCredentials.create(),
        new ListenerHost.Settings(
            "--listen",
            LIMITS.messageBytes(),
            Optional.of(KeepAlive.defaults()),
            new NetworkBytes(new SimpleMeterRegistry(), "clients"),
            List.of()));
    listener.serve(service);
    channel = NettyChannelBuilder.forAddress("127.0.0.1", listener.port())
        .usePlaintext()
        .build();
    stream = StoreServiceGrpc.newStub(channel).exchange(new StreamObserver<>() {
      @Override
      public void onNext(ResponseBatch batch) {
        batches.add(batch);
      }

      @Override
      public void onError(Throwable failure) {
        completed.set(true);
      }

      @Override
      public void onCompleted() {
        completed.set(true);
      }
    });
  }

  @AfterEach
  void disconnect() {
    channel.shutdownNow();
    listener.close();
    threads.close();
  }

  @Test
  void responsesOfOneBatchReturnInOneBatch() {
    send(envelope(), 1, LongStream.range(0, 8));
    assertThat(awaitResponses(8))
        .extracting(Response::getRequestId)
        .containsExactlyInAnyOrder(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L);
    assertThat(batches).hasSize(1);
    assertThat(batches.element().getEnvelope().getFromStore()).isEqualTo(2);
  }

  @Test
  void eachMessageReportsWhetherTheStoreIsBusy() {
    send(envelope(), 1, LongStream.of(1));
    awaitResponses(1);
    busy.set(true);
    send(envelope(), 1, LongStream.of(2));
    awaitResponses(2);
    assertThat(batches).extracting(ResponseBatch::getBusy).containsExactly(false, true);
  }

  @Test
  void aRequestTakesTheShareOfTheFlowThatItNames() {
    Request get = Request.newBuilder()
        .setRegionId(1)
        .setGet(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
        .build();
    // The gate forgets a flow within two seconds, so each try sends again.
    Awaitility.await().untilAsserted(() -> {
      stream.onNext(RequestBatch.newBuilder()
          .setEnvelope(envelope().setClientId(7))
          .addRequests(get)
          .addRequests(get.toBuilder().setFlow("user web"))
          .build());
      assertThat(service.gate().top(5))
          .extracting(FairQueue.Usage::tenant)
          .containsExactlyInAnyOrder("client 7", "user web");
    });
  }

  @Test
  void slowRequestDoesNotHoldUpOthers() {
    send(envelope(), 9, LongStream.of(1));
    send(envelope(), 1, LongStream.of(2));
    assertThat(awaitResponses(1)).extracting(Response::getRequestId).containsExactly(2L);
    regions.respondToAll();
    awaitResponses(2);
  }

  @Test
  void messageForAnotherClusterReachesNoRegion() {
    send(envelope().setClusterId(6), 9, LongStream.of(1, 2));
    assertThat(awaitResponses(2)).allMatch(response -> response.getRegionError().hasMisdirected());
    assertThat(regions.held).isEmpty();
  }

  @Test
  void requestsBeyondTheStreamsLimitAreBusy() {
    send(envelope(), 9, LongStream.range(0, 10));
    assertThat(awaitResponses(2)).allMatch(response -> response.getRegionError().hasServerBusy());
    regions.respondToAll();
    awaitResponses(10);
    send(envelope(), 1, LongStream.of(20));
    assertThat(awaitResponses(11).get(10).hasGet()).isTrue();
  }

  @Test
  void oversizedRequestIsRefusedWithEtcdsMessage() {
    Request large = Request.newBuilder()
        .setRequestId(1)
        .setRegionId(9)
        .setPut(PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[1001])))
        .build();
    stream.onNext(
        RequestBatch.newBuilder().setEnvelope(envelope()).addRequests(large).build());
    Response response = awaitResponses(1).get(0);
    assertThat(response.getRefusal().getCode()).isEqualTo(RefusalCode.REQUEST_TOO_LARGE);
    assertThat(response.getRefusal().getMessage()).isEqualTo("etcdserver: request is too large");
  }

  @Test
  void closeCompletesRunningRequestsAndThenEndsTheStream() {
    send(envelope(), 9, LongStream.of(1));
    Awaitility.await().until(() -> regions.held.size() == 1);
    service.closeWhenIdle();
    send(envelope(), 1, LongStream.of(2));
    assertThat(awaitResponses(1).get(0).getRegionError().hasUnavailable()).isTrue();
    assertThat(completed).isFalse();
    regions.respondToAll();
    awaitResponses(2);
    Awaitility.await().untilTrue(completed);
  }

  @Test
  void brokenStreamReleasesItsMemory() {
    send(envelope(), 9, LongStream.range(0, 4));
    Awaitility.await().until(() -> regions.held.size() == 4);
    assertThat(service.queuedRequestBytes()).isPositive();
    channel.shutdownNow();
    Awaitility.await().until(() -> service.openStreams() == 0);
    regions.respondToAll();
    Awaitility.await().until(() -> service.queuedRequestBytes() == 0);
  }

  /** Only the log knows what became of the first attempt. */
  @Test
  void aRetryThatIsRefusedOutsideOfTheLogHasAnUnknownOutcome() {
    stream.onNext(RequestBatch.newBuilder()
        .setEnvelope(envelope())
        .addRequests(Request.newBuilder()
            .setRegionId(2)
            .setRepeated(true)
            .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"))))
        .build());
    Awaitility.await().until(() -> regions.held.size() == 1);
    regions.held.forEach((id, sink) -> sink.accept(Response.newBuilder()
        .setRefusal(Refusal.newBuilder().setCode(RefusalCode.NO_SPACE))
        .build()));
    assertThat(awaitResponses(1).get(0).getRegionError().hasIndeterminate()).isTrue();
  }

  private static Envelope.Builder envelope() {
    return Envelope.newBuilder()
        .setProtocolVersion(Protocol.VERSION)
        .setClusterId(5)
        .setToStore(2);
  }

  private void send(Envelope.Builder envelope, long region, LongStream ids) {
    RequestBatch.Builder batch = RequestBatch.newBuilder().setEnvelope(envelope);
    ids.forEach(id -> batch.addRequests(Request.newBuilder()
        .setRequestId(id)
        .setRegionId(region)
        .setGet(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))));
    stream.onNext(batch.build());
  }

  private List<Response> awaitResponses(int count) {
    Awaitility.await().until(() -> responses().size() >= count);
    return responses();
  }

  private List<Response> responses() {
    return batches.stream().flatMap(batch -> batch.getResponsesList().stream()).toList();
  }
}
