package io.quorate.cli.proof;

import static io.quorate.cli.proof.BoundsLoads.CALLERS;
import static io.quorate.cli.proof.BoundsLoads.VALUE;
import static io.quorate.cli.proof.BoundsLoads.assertAllReturn;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.client.Compare.Relation;
import io.quorate.client.QuorateClient;
import io.quorate.model.Bytes;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchGrpc;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Loads whose requests, calls or connections are together several times as large as the memory of a
 * store.
 */
final class ArrivalLoads {
  private static final int SERVED = 1;
  private static final Bytes KEY = Bytes.utf8("absent");

  private final BoundsCluster cluster;

  ArrivalLoads(BoundsCluster cluster) {
    this.cluster = cluster;
  }

  /** Sends a transaction that writes nothing, so that the disk does not limit the load. */
  private static CompletableFuture<Integer> compare(ManagedChannel channel, Bytes value) {
    TxnRequest txn = TxnRequest.newBuilder()
        .addCompare(Compare.newBuilder()
            .setKey(KEY.toByteString())
            .setTarget(Compare.CompareTarget.VALUE)
            .setValue(value.toByteString()))
        .build();
    return BoundsLoads.<TxnResponse>first(
        to -> KVGrpc.newStub(channel).txn(txn, to), response -> Optional.of(SERVED));
  }

  /** Half of the requests share a connection, on which their frames alternate. */
  void largeEtcdRequests() {
    ManagedChannel shared = cluster.connect();
    assertAllReturn(SERVED, CALLERS, i -> compare(i % 2 == 0 ? shared : cluster.connect(), VALUE));
  }

  void largeSdkRequests() {
    assertManyClientsAreServed(
        CALLERS / 2,
        client -> client
            .txn()
            .when(io.quorate.client.Compare.value(KEY, Relation.EQUAL, VALUE))
            .commit());
  }

  void manySdkRequests() {
    assertManyClientsAreServed(200_000, client -> client.put(Bytes.utf8("a-mark"), Bytes.EMPTY));
  }

  private void assertManyClientsAreServed(
      int calls, Function<QuorateClient, CompletableFuture<?>> call) {
    List<QuorateClient> clients = Stream.generate(cluster::newClient).limit(100).toList();
    try {
      clients.forEach(client -> client.get(KEY).join());
      assertAllReturn(
          SERVED,
          calls,
          i -> call.apply(clients.get(i % clients.size())).thenApply(result -> SERVED));
    } finally {
      clients.forEach(QuorateClient::close);
    }
  }

  /**
   * Thousands of calls are served. Of a flood that never ends its calls some are refused, and
   * another client is served.
   */
  void manyCalls() {
    ManagedChannel channel = cluster.connect();
    assertAllReturn(SERVED, 5_000, i -> compare(channel, Bytes.EMPTY));
    Set<String> refusals = ConcurrentHashMap.newKeySet();
    for (int i = 0; i < 30_000; i++) {
      open(channel, WatchGrpc.getWatchMethod(), refusals);
      open(channel, KVGrpc.getPutMethod(), refusals);
    }
    assertThat(compare(channel, Bytes.EMPTY)).failsWithin(BoundsCluster.TIMEOUT);
    assertThat(refusals).containsOnly("etcdserver: too many requests");
    ManagedChannel other = cluster.connect();
    assertAllReturn(SERVED, 50, i -> compare(other, Bytes.EMPTY));
  }

  private static <Q, A> void open(
      ManagedChannel channel, MethodDescriptor<Q, A> method, Set<String> refusals) {
    channel
        .newCall(method, CallOptions.DEFAULT)
        .start(
            new ClientCall.Listener<>() {
              @Override
              public void onClose(Status status, Metadata trailers) {
                refusals.add(String.valueOf(status.getDescription()));
              }
            },
            new Metadata());
  }

  /**
   * Connects until the store accepts no more, and the connections that it has accepted are still
   * served.
   */
  void manyConnections() {
    ManagedChannel first = cluster.connect();
    assertAllReturn(SERVED, 1, i -> compare(first, Bytes.EMPTY));
    int accepted = 0;
    while (BoundsLoads.outcomes(100, i -> compare(cluster.connect(), Bytes.EMPTY))
        .containsKey(String.valueOf(SERVED))) {
      accepted += 100;
    }
    assertThat(accepted).isGreaterThan(1_000);
    assertAllReturn(SERVED, 1, i -> compare(first, VALUE));
  }
}
