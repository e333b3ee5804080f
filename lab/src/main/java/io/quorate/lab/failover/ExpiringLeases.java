package io.quorate.lab.failover;

import com.google.protobuf.ByteString;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.mvcc.Event;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Grants a lease with one key each second, renews none, and records when their keys are deleted.
 * Thread-safe.
 */
final class ExpiringLeases {
  private static final Duration TTL = Duration.ofSeconds(15);
  private static final String PREFIX = "lease/";

  private final EtcdStore client;
  private final Map<ByteString, Long> due = new ConcurrentHashMap<>();
  private final Map<ByteString, Long> deleted = new ConcurrentHashMap<>();
  private final LoadGenerator generator = new LoadGenerator(64);

  ExpiringLeases(EtcdStore client) {
    this.client = client;
  }

  ExpiringLeases start() {
    client.watch(KeyRange.prefix(Bytes.utf8(PREFIX)), event -> {
      if (event.getType() == Event.EventType.DELETE) {
        deleted.put(event.getKv().getKey(), System.nanoTime());
      }
    });
    generator.start(Schedule.atRate(1), this::grant);
    return this;
  }

  private CompletableFuture<?> grant(long number) {
    ByteString key = ByteString.copyFromUtf8(PREFIX + number);
    return client
        .grant(TTL.toSeconds())
        .thenCompose(lease -> {
          long end = System.nanoTime() + TTL.toNanos();
          return client
              .endpoints()
              .call(
                  KVGrpc.getPutMethod(),
                  PutRequest.newBuilder().setKey(key).setLease(lease).build())
              .thenRun(() -> due.put(key, end));
        })
        .exceptionally(notCounted -> null);
  }

  /** Forgets the leases so far. A transfer of the leadership may have extended them. */
  void reset() {
    due.clear();
    deleted.clear();
  }

  /**
   * Returns the longest delay in milliseconds of a lease that should have ended by a time. One that
   * still exists counts until now.
   */
  double longestDelay(long until) {
    long now = System.nanoTime();
    return due.entrySet().stream()
        .filter(lease -> lease.getValue() < until)
        .mapToDouble(lease -> (deleted.getOrDefault(lease.getKey(), now) - lease.getValue()) / 1e6)
        .max()
        .orElse(Double.NaN);
  }

  void stop() throws InterruptedException {
    generator.stop();
  }
}
