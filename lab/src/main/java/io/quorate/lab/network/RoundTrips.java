package io.quorate.lab.network;

import io.grpc.Context;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.soak.etcd.EtcdCalls;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Measures each operation at one server, one request at a time. Processing only adds to a sample,
 * so the result is the least one, in whole round trips. Blocks.
 */
record RoundTrips(EtcdCalls server, Duration roundTrip, int samples) {
  /** The keys of three regions. */
  static final List<String> PREFIXES = List.of("/k/0/", "/k/1/", "/k/2/");

  private static final String KEY = PREFIXES.get(0) + "a";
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
    long lease = server.grant(LEASE_SECONDS);
    String own = PREFIXES.get(0) + "txn";
    String[] pair = {PREFIXES.get(1) + "txn", PREFIXES.get(2) + "txn"};
    AtomicLong ofOne = new AtomicLong(server.put(own));
    AtomicLong ofTwo = new AtomicLong(server.putAll(pair));
    Map<Operation, Long> found = new EnumMap<>(Operation.class);
    found.put(Operation.PUT, least(() -> server.put(KEY)));
    found.put(Operation.TXN, least(() -> ofOne.set(server.update(ofOne.get(), own))));
    found.put(Operation.GRANT, least(() -> server.grant(LEASE_SECONDS)));
    found.put(Operation.GET, least(() -> server.get(KEY)));
    found.put(Operation.RANGE, least(() -> server.page(PREFIXES.get(0))));
    found.put(Operation.PAGE, least(() -> server.page("/k/")));
    found.put(Operation.KEEP_ALIVE, least(() -> server.keepAlive(lease)));
    found.put(Operation.LOCK, leastOf(() -> {
      long began = System.nanoTime();
      Runnable unlock = server.lock(PREFIXES.get(0) + "lock", lease);
      long took = System.nanoTime() - began;
      unlock.run();
      return took;
    }));
    found.put(Operation.TXN_OF_TWO, leastOf(() -> {
      // The second key of the sample before is committed in the background.
      server.get(pair[1]);
      server.get(pair[0]);
      return nanosOf(() -> ofTwo.set(server.update(ofTwo.get(), pair)));
    }));
    try (Context.CancellableContext watching = Context.current().withCancellation()) {
      watching.run(() -> found.put(Operation.EVENT, untilEvent()));
    }
    return found;
  }

  private long untilEvent() {
    Iterator<WatchResponse> responses = server.watch("/k/");
    responses.next();
    return least(() -> {
      server.put(KEY);
      while (responses.next().getEventsCount() == 0) {
        // A progress notification.
      }
    });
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
