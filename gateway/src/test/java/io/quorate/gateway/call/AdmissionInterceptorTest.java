package io.quorate.gateway.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.admission.FairGate;
import io.quorate.admission.FairQueue;
import io.quorate.memory.RequestMemory;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All calls run on the test's thread. The window has room for one call. */
class AdmissionInterceptorTest {
  private static final int WAITING_BYTES = 1 << 20;

  private final FairGate gate = new FairGate(new FairQueue.Windows(1, 1), () -> 0, tick -> {});
  private final BlockingQueue<Runnable> starts = new LinkedBlockingQueue<>();
  private final ArrayDeque<Runnable> running = new ArrayDeque<>();
  private final List<String> started = new ArrayList<>();
  private String tenant = "";
  private final List<String> flows = new ArrayList<>();
  private long rate;

  private Server server;
  private ManagedChannel channel;

  @BeforeEach
  void open() throws IOException {
    String name = InProcessServerBuilder.generateName();
    ServerBuilder<?> builder = InProcessServerBuilder.forName(name).directExecutor();
    builder.addService(new KVGrpc.KVImplBase() {
      @Override
      public void put(PutRequest request, StreamObserver<PutResponse> response) {
        started.add(request.getKey().toStringUtf8());
        flows.add(CallMemory.current().requestContext().flow());
        running.add(() -> respond(response, PutResponse.getDefaultInstance()));
      }

      @Override
      public void txn(TxnRequest request, StreamObserver<TxnResponse> response) {
        started.add(request.getSuccess(0).getRequestPut().getKey().toStringUtf8());
        running.add(() -> respond(response, TxnResponse.getDefaultInstance()));
      }
    });
    builder.intercept(new AdmissionInterceptor(
        () -> rate, WAITING_BYTES, gate, (caller, client) -> tenant, starts::add));

    builder.intercept(new MemoryGate(RequestMemory.ofHeap()));
    server = builder.build().start();
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  private Future<PutResponse> put(String from, String key, int bytes) {
    tenant = from;
    return KVGrpc.newFutureStub(channel)
        .put(PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(new byte[bytes]))
            .build());
  }

  /** Writes two keys, so that the call's share is not left to a store. */
  private Future<TxnResponse> txn(String from, String key, int bytes) {
    tenant = from;
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder()
        .getRequestPutBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[bytes]));
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8("other"));
    return KVGrpc.newFutureStub(channel).txn(txn.build());
  }

  private static <T> void respond(StreamObserver<T> call, T response) {
    call.onNext(response);
    call.onCompleted();
  }

  private void respondToAll() {
    while (!running.isEmpty()) {
      running.remove().run();
      while (!starts.isEmpty()) {
        starts.remove().run();
      }
    }
  }

  @Test
  void aSmallCallPassesAFloodAndACancelledOneNeverStarts() {
    Future<TxnResponse> first = txn("flood", "first", 64 << 10);
    Future<TxnResponse> cancelled = txn("flood", "cancelled", 64 << 10);
    Future<TxnResponse> last = txn("flood", "last", 64 << 10);
    Future<TxnResponse> small = txn("light", "small", 1);
    cancelled.cancel(true);

    respondToAll();

    assertThat(started).containsExactly("first", "small", "last");
    assertThat(List.of(first, small, last)).allMatch(Future::isDone);
    assertThat(gate.waiting()).isZero();
  }

  @Test
  void putsNameTheirFlowAndWaitHereOnlyBeyondTheLimit() {
    int bytes = AdmissionInterceptor.FORWARDED_BYTES_MAX / 5;
    for (int round = 0; round < 2; round++) {
      flows.clear();
      List<Future<PutResponse>> puts = new ArrayList<>();
      for (int i = 0; i < 7; i++) {
        puts.add(put("flood", "large", bytes));
      }
      puts.add(put("light", "small", 1));

      // Four fit into the limit, and one into the window.
      assertThat(flows).containsExactly("flood", "flood", "flood", "flood", "flood", "light");
      assertThat(gate.waiting()).isEqualTo(2);
      respondToAll();
      assertThat(flows).hasSize(8).doesNotContain("");
      assertThat(puts).allMatch(Future::isDone);
    }
  }

  @Test
  void aCallThatWaitsForTheRateHoldsUpNoOther() {
    rate = 1;
    Future<TxnResponse> first = txn("tenant", "takes the tokens of minutes", 2 << 20);
    Future<TxnResponse> waiting = txn("tenant", "waits", 64 << 10);
    Future<TxnResponse> refused = txn("tenant", "finds no memory to wait", WAITING_BYTES);
    Future<TxnResponse> small = txn("tenant", "small", 1);

    assertThat(gate.waiting()).isOne();
    respondToAll();

    assertThat(started).containsExactly("takes the tokens of minutes", "small");
    assertThat(List.of(first, small, refused)).allMatch(Future::isDone);
    assertThat(waiting).isNotDone();
    assertThatThrownBy(refused::get)
        .hasMessageEndingWith("RESOURCE_EXHAUSTED: etcdserver: too many requests");
  }

  @Test
  void aCallThatHasWaitedForTheRateDoesNotPassTheFairQueue() throws InterruptedException {
    rate = 512;
    Future<TxnResponse> first = txn("tenant", "first", 3 << 20);
    Future<TxnResponse> second = txn("tenant", "second", 64 << 10);
    if (gate.waiting() == 0) {
      Objects.requireNonNull(starts.poll(1, TimeUnit.MINUTES)).run();
    }

    assertThat(started).containsExactly("first");
    respondToAll();

    assertThat(started).containsExactly("first", "second");
    assertThat(List.of(first, second)).allMatch(Future::isDone);
  }
}
