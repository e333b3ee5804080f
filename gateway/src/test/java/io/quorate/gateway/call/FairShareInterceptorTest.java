package io.quorate.gateway.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.admission.FairGate;
import io.quorate.admission.FairQueue;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Everything runs on the test's thread. The window has room for one call. */
class FairShareInterceptorTest {
  private final FairGate gate = new FairGate(new FairQueue.Windows(1, 1), () -> 0, tick -> {});
  private final ArrayDeque<Runnable> starts = new ArrayDeque<>();
  private final ArrayDeque<StreamObserver<PutResponse>> running = new ArrayDeque<>();
  private final List<String> started = new ArrayList<>();
  private String tenant = "";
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
        running.add(response);
      }
    });
    builder.intercept(new FairShareInterceptor(gate, (caller, client) -> tenant, starts::add));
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

  @Test
  void aSmallCallPassesAFloodAndACancelledOneNeverStarts() {
    Future<PutResponse> first = put("flood", "first", 64 << 10);
    Future<PutResponse> cancelled = put("flood", "cancelled", 64 << 10);
    Future<PutResponse> last = put("flood", "last", 64 << 10);
    Future<PutResponse> small = put("light", "small", 1);
    cancelled.cancel(true);

    while (!running.isEmpty()) {
      StreamObserver<PutResponse> response = running.remove();
      response.onNext(PutResponse.getDefaultInstance());
      response.onCompleted();
      while (!starts.isEmpty()) {
        starts.remove().run();
      }
    }

    assertThat(started).containsExactly("first", "small", "last");
    assertThat(List.of(first, small, last)).allMatch(Future::isDone);
    assertThat(gate.waiting()).isZero();
  }
}
