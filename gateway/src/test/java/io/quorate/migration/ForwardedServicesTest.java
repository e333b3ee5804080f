package io.quorate.migration;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCalls;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.gateway.large.LargeMethods;
import io.quorate.memory.RequestMemory;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Forwards calls to services in this process. */
class ForwardedServicesTest {
  private final List<Runnable> stops = new ArrayList<>();

  @AfterEach
  void stop() {
    stops.forEach(Runnable::run);
  }

  private ManagedChannel serve(ServerServiceDefinition service) throws IOException {
    String name = InProcessServerBuilder.generateName();
    Server server =
        InProcessServerBuilder.forName(name).addService(service).build().start();
    ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
    stops.add(channel::shutdownNow);
    stops.add(server::shutdownNow);
    return channel;
  }

  @Test
  void responseOfTheNewClusterAboveTheHeapIsRefused() throws IOException {
    LargeMessage large = new LargeMessage(RequestMemory.ofHeap(), Runnable::run);
    stops.add(large::close);
    RangeResponse.Builder megabyte = RangeResponse.newBuilder();
    megabyte.addKvsBuilder().setValue(ByteString.copyFrom(new byte[1_000_000]));
    LargeMessage.Stored part = large.store(megabyte.build());
    while (large.size() < 2_000_000_000) {
      large.add(part);
    }
    ServerServiceDefinition kv = ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
        .addMethod(
            LargeMethods.of(KVGrpc.getRangeMethod()),
            ServerCalls.asyncUnaryCall((request, response) -> {
              response.onNext(large);
              response.onCompleted();
            }))
        .build();
    ManagedChannel cluster = serve(kv);
    CallGate gate = new CallGate(1);
    var _ = gate.useNew();
    ManagedChannel gateway =
        serve(ForwardedServices.of(kv, "http://gateway", cluster, cluster, gate));
    assertThatThrownBy(
            () -> KVGrpc.newBlockingStub(gateway).range(RangeRequest.getDefaultInstance()))
        .hasMessageContainingAll("RESOURCE_EXHAUSTED", "raise --memory");
  }
}
