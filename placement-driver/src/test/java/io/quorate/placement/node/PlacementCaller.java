package io.quorate.placement.node;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.model.Protocol;
import io.quorate.proto.Envelope;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.HistoryServiceGrpc;
import io.quorate.proto.JoinStoreRequest;
import io.quorate.proto.JoinStoreResponse;
import io.quorate.proto.MembersRequest;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.OracleRequest;
import io.quorate.proto.OracleResponse;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.RevisionRequest;
import io.quorate.proto.StoreDescriptor;
import io.quorate.proto.StoreStats;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A blocking connection to one PD, like that of a store or client. */
final class PlacementCaller implements AutoCloseable {
  private final ManagedChannel channel;
  private final long clusterId;
  private int featureLevel = Protocol.FEATURE_LEVEL_MIN;
  private @Nullable StreamObserver<OracleRequest> oracle;
  private final BlockingQueue<OracleResponse> numbers = new LinkedBlockingQueue<>();
  private long requests;

  PlacementCaller(String address, long clusterId) {
    channel = NettyChannelBuilder.forTarget(address).usePlaintext().build();
    this.clusterId = clusterId;
  }

  /** Lets the caller's stores report this level; by default they report the lowest. */
  void setFeatureLevel(int supported) {
    featureLevel = supported;
  }

  Envelope envelope() {
    return Envelope.newBuilder()
        .setClusterId(clusterId)
        .setProtocolVersion(Protocol.VERSION)
        .setFeatureLevel(featureLevel)
        .build();
  }

  PlacementServiceGrpc.PlacementServiceBlockingStub calls() {
    return PlacementServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  PlacementServiceGrpc.PlacementServiceStub streams() {
    return PlacementServiceGrpc.newStub(channel);
  }

  HistoryServiceGrpc.HistoryServiceBlockingStub history() {
    return HistoryServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  MembersResponse members() {
    return calls().members(MembersRequest.getDefaultInstance());
  }

  JoinStoreResponse join(long storeId, long incarnation, String host) {
    return calls()
        .joinStore(JoinStoreRequest.newBuilder()
            .setEnvelope(envelope())
            .setStore(StoreDescriptor.newBuilder()
                .setStoreId(storeId)
                .setIncarnation(incarnation)
                .setClientAddress(host + ":1")
                .setPeerAddress(host + ":2"))
            .build());
  }

  /** Sends one full heartbeat on a new stream and returns the first response. */
  HeartbeatResponse heartbeat(long storeId, long incarnation, List<Long> held)
      throws InterruptedException {
    BlockingQueue<HeartbeatResponse> responses = new LinkedBlockingQueue<>();
    StreamObserver<HeartbeatRequest> stream = streams().heartbeat(into(responses));
    stream.onNext(HeartbeatRequest.newBuilder()
        .setEnvelope(envelope().toBuilder().setFromStore(storeId).setFromIncarnation(incarnation))
        .setStore(StoreStats.newBuilder().setRegionCount(held.size()))
        .addAllHeldRegions(held)
        .setFull(true)
        .build());
    HeartbeatResponse response = responses.poll(30, TimeUnit.SECONDS);
    stream.onCompleted();
    return response == null ? HeartbeatResponse.getDefaultInstance() : response;
  }

  OracleResponse request(int count, long seen) throws InterruptedException {
    return tryRequest(count, seen).orElseThrow(() -> new AssertionError("PD gave no answer"));
  }

  /**
   * Returns the response to one request; empty if it does not arrive in time or the stream breaks.
   */
  Optional<OracleResponse> tryRequest(int count, long seen) throws InterruptedException {
    StreamObserver<OracleRequest> out = oracle;
    if (out == null) {
      out = streams().oracle(into(numbers));
      oracle = out;
    }
    long id = ++requests;
    try {
      out.onNext(OracleRequest.newBuilder()
          .setEnvelope(envelope())
          .addAsks(RevisionRequest.newBuilder().setAskId(id).setCount(count).setSeen(seen))
          .build());
    } catch (IllegalStateException e) {
      // The stream is broken. The next request opens a new one.
      oracle = null;
      return Optional.empty();
    }
    OracleResponse response = numbers.poll(5, TimeUnit.SECONDS);
    if (response == null
        || response.getAnswersCount() == 0
        || response.getAnswers(0).getAskId() != id) {
      oracle = null;
      numbers.clear();
      return Optional.empty();
    }
    return Optional.of(response);
  }

  static <T> StreamObserver<T> into(BlockingQueue<T> queue) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T message) {
        queue.add(message);
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {}
    };
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
