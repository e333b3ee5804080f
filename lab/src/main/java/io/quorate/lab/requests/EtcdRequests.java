package io.quorate.lab.requests;

import io.quorate.bench.generator.LoadGenerator.Request;
import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.model.Bytes;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Requests by etcd's API, to etcd or to Quorate. */
record EtcdRequests(EtcdStore store, RandomKeys keys) implements Requests {
  @Override
  public Optional<Request> of(RequestKind kind) {
    return switch (kind) {
      case PUT, GET, CONDITIONAL_PUT -> Requests.basic(store, keys).of(kind);
      case RANGE ->
        Optional.of(random -> store.scan(keys.key(random).unsafeArray(), RandomKeys.RANGE_KEYS));
      case TWO_PUTS -> Optional.of(random -> txn(2, random, key -> put(key, random)));
      case TEN_PUTS -> Optional.of(random -> txn(10, random, key -> put(key, random)));
      case TEN_GETS -> Optional.of(random -> txn(10, random, EtcdRequests::get));
      case PUT_AND_DELETE -> Optional.of(this::putAndDelete);
      case LEASE -> Optional.of(this::leased);
      case COUNTER, LOG, COUNTER_AND_LOG -> Optional.empty();
    };
  }

  private PutRequest.Builder putRequest(Bytes key, SplittableRandom random) {
    return PutRequest.newBuilder()
        .setKey(key.toByteString())
        .setValue(keys.value(random).toByteString());
  }

  private RequestOp put(Bytes key, SplittableRandom random) {
    return RequestOp.newBuilder().setRequestPut(putRequest(key, random)).build();
  }

  private static RequestOp get(Bytes key) {
    return RequestOp.newBuilder()
        .setRequestRange(RangeRequest.newBuilder().setKey(key.toByteString()))
        .build();
  }

  private CompletableFuture<?> txn(
      int count, SplittableRandom random, Function<Bytes, RequestOp> operation) {
    TxnRequest request = TxnRequest.newBuilder()
        .addAllSuccess(keys.distinct(count, random).stream().map(operation).toList())
        .build();
    return store.endpoints().call(KVGrpc.getTxnMethod(), request);
  }

  private CompletableFuture<?> putAndDelete(SplittableRandom random) {
    byte[] key = keys.newKey(random).unsafeArray();
    return store.put(key, keys.value(random).unsafeArray()).thenCompose(_ -> store.delete(key));
  }

  private CompletableFuture<?> leased(SplittableRandom random) {
    PutRequest.Builder put = putRequest(keys.newKey(random), random);
    return store
        .grant(RandomKeys.LEASE_SECONDS)
        .thenCompose(lease -> store
            .endpoints()
            .call(KVGrpc.getPutMethod(), put.setLease(lease).build())
            .thenCompose(_ -> store
                .endpoints()
                .call(
                    LeaseGrpc.getLeaseRevokeMethod(),
                    LeaseRevokeRequest.newBuilder().setID(lease).build())));
  }
}
