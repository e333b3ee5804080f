package io.quorate.lab.network;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.stub.ClientCalls;
import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.lock.LockGrpc;
import io.quorate.proto.etcd.lock.LockRequest;
import io.quorate.proto.etcd.lock.UnlockRequest;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Measures each operation at one server, one request at a time. Processing only adds to a sample,
 * so the result is the least one, in whole round trips. Blocks.
 */
record RoundTrips(EtcdStore server, Duration roundTrip, int samples) {
  /** The keys of three regions. */
  static final List<String> PREFIXES = List.of("/k/0/", "/k/1/", "/k/2/");

  private static final String KEY = PREFIXES.get(0) + "a";
  private static final byte[] VALUE = new byte[256];
  private static final long LEASE_SECONDS = 600;

  enum Operation {
    PUT("put"),
    TXN("Txn in one region"),
    GRANT("lease grant"),
    GET("linearizable get"),
    RANGE("range in one region"),
    PAGE("page over three regions"),
    KEEP_ALIVE("keep-alive"),
    LOCK("free lock"),
    TXN_OF_TWO("Txn with compares over two regions"),
    EVENT("put until its event, watch over three regions");

    private final String title;

    Operation(String title) {
      this.title = title;
    }

    String title() {
      return title;
    }
  }

  Map<Operation, Long> measure() {
    long lease = server.grant(LEASE_SECONDS).join();
    String own = PREFIXES.get(0) + "txn";
    String[] pair = {PREFIXES.get(1) + "txn", PREFIXES.get(2) + "txn"};
    AtomicLong ofOne = new AtomicLong(put(server, own));
    AtomicLong ofTwo = new AtomicLong(putAll(TxnRequest.newBuilder(), pair));
    Map<Operation, Long> found = new EnumMap<>(Operation.class);
    found.put(Operation.PUT, least(() -> put(server, KEY)));
    found.put(Operation.TXN, least(() -> ofOne.set(update(ofOne.get(), own))));
    found.put(Operation.GRANT, least(() -> server.grant(LEASE_SECONDS).join()));
    found.put(Operation.GET, least(() -> get(KEY)));
    found.put(Operation.RANGE, least(() -> page(PREFIXES.get(0))));
    found.put(Operation.PAGE, least(() -> page("/k/")));
    found.put(Operation.KEEP_ALIVE, least(() -> server.keepAlive(lease).join()));
    found.put(Operation.LOCK, leastOf(() -> {
      long began = System.nanoTime();
      Runnable unlock = lock(PREFIXES.get(0) + "lock", lease);
      long took = System.nanoTime() - began;
      unlock.run();
      return took;
    }));
    found.put(Operation.TXN_OF_TWO, leastOf(() -> {
      // The second key of the sample before is committed in the background.
      get(pair[1]);
      get(pair[0]);
      return nanosOf(() -> ofTwo.set(update(ofTwo.get(), pair)));
    }));
    try (Context.CancellableContext watching = Context.current().withCancellation()) {
      watching.run(() -> found.put(Operation.EVENT, untilEvent()));
    }
    return found;
  }

  private long untilEvent() {
    Iterator<WatchResponse> responses = watch("/k/");
    responses.next();
    return least(() -> {
      put(server, KEY);
      while (responses.next().getEventsCount() == 0) {
        // A progress notification.
      }
    });
  }

  /** Puts a small value, and returns the revision. */
  static long put(EtcdStore server, String key) {
    return server.put(Bytes.utf8(key).unsafeArray(), VALUE).join();
  }

  private void get(String key) {
    server.get(Bytes.utf8(key).unsafeArray()).join();
  }

  private void page(String prefix) {
    KeyRange range = KeyRange.prefix(Bytes.utf8(prefix));
    server.range(range.start().unsafeArray(), range.end().unsafeArray(), 500).join();
  }

  /**
   * Writes keys that all have this mod revision, as Kubernetes updates one. Returns their new
   * revision.
   */
  private long update(long revision, String... keys) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String key : keys) {
      txn.addCompareBuilder()
          .setKey(ByteString.copyFromUtf8(key))
          .setTarget(Compare.CompareTarget.MOD)
          .setModRevision(revision);
      txn.addFailureBuilder().getRequestRangeBuilder().setKey(ByteString.copyFromUtf8(key));
    }
    return putAll(txn, keys);
  }

  /** Writes the keys in a transaction, and returns its revision. */
  private long putAll(TxnRequest.Builder txn, String... keys) {
    for (String key : keys) {
      txn.addSuccessBuilder()
          .getRequestPutBuilder()
          .setKey(ByteString.copyFromUtf8(key))
          .setValue(ByteString.copyFrom(VALUE));
    }
    TxnResponse response =
        server.endpoints().call(KVGrpc.getTxnMethod(), txn.build()).join();
    if (!response.getSucceeded()) {
      throw new IllegalStateException("another client has changed one of " + List.of(keys));
    }
    return response.getHeader().getRevision();
  }

  /** Takes a lock, and returns the call that releases it. */
  private Runnable lock(String name, long lease) {
    LockRequest lock = LockRequest.newBuilder()
        .setName(ByteString.copyFromUtf8(name))
        .setLease(lease)
        .build();
    ByteString key =
        server.endpoints().call(LockGrpc.getLockMethod(), lock).join().getKey();
    UnlockRequest unlock = UnlockRequest.newBuilder().setKey(key).build();
    return () -> server.endpoints().call(LockGrpc.getUnlockMethod(), unlock).join();
  }

  /** The watch ends with the current gRPC context. Its first response says that it was created. */
  private Iterator<WatchResponse> watch(String prefix) {
    KeyRange range = KeyRange.prefix(Bytes.utf8(prefix));
    WatchRequest.Builder create = WatchRequest.newBuilder();
    create
        .getCreateRequestBuilder()
        .setKey(range.start().toByteString())
        .setRangeEnd(range.end().toByteString());
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.MINUTES);
    return ClientCalls.blockingServerStreamingCall(
        server.endpoints().channel(0), WatchGrpc.getWatchMethod(), options, create.build());
  }

  private long least(Runnable request) {
    return leastOf(() -> nanosOf(request));
  }

  private long leastOf(LongSupplier sampleNanos) {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < samples; i++) {
      least = Math.min(least, sampleNanos.getAsLong());
    }
    return least / roundTrip.toNanos();
  }

  private static long nanosOf(Runnable request) {
    long began = System.nanoTime();
    request.run();
    return System.nanoTime() - began;
  }
}
