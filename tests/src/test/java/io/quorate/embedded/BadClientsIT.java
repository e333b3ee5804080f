package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.BlockingClient;
import io.quorate.client.BlockingWatch;
import io.quorate.client.ClientConfig;
import io.quorate.client.DeleteOptions;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.TxnOp;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A client that is slow, gone or too eager holds up no other one. The tests count events;
 * {@code bench/overload --bad-clients} measures times.
 */
class BadClientsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final EmbeddedCluster cluster = EmbeddedCluster.builder()
      .stores(1)
      .splitKeys("m")
      .storeMeters(() -> meters)
      .start();
  private final BlockingClient kv = cluster.client().blocking();
  private final List<ManagedChannel> channels = new ArrayList<>();

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    cluster.close();
  }

  private ManagedChannel connect() {
    channels.add(NettyChannelBuilder.forTarget(cluster.storeAddress(1))
        .usePlaintext()
        .flowControlWindow(65_535)
        .build());
    return channels.getLast();
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  /**
   * Each run but the last is made to fail, so the last one has reserved the range while the lease
   * ends.
   */
  @Test
  void theEndOfALeaseDoesNotWaitForAReservation() {
    AtomicInteger runs = new AtomicInteger();
    long lease = kv.leases().grant(600).id();
    kv.put(Bytes.utf8("jobs/leased"), Bytes.EMPTY, PutOptions.DEFAULT.withLease(lease));
    kv.transact(
        tx -> {
          tx.put(
              Bytes.utf8("jobs-sum"),
              Bytes.utf8(Integer.toString(
                  tx.range(KeyRange.prefix(Bytes.utf8("jobs/"))).size())));
          switch (runs.incrementAndGet()) {
            case 1 -> kv.put(Bytes.utf8("jobs/new"), Bytes.EMPTY);
            case 2 -> kv.leases().revoke(lease);
            default -> {}
          }
          return true;
        },
        TIMEOUT);
    assertThat(kv.get(Bytes.utf8("jobs-sum")).orElseThrow().value().toUtf8()).isEqualTo("1");
    assertThat(
            meters.find("quorate.store.request.duration").tag("result", "LOCKED").timers().stream()
                .mapToLong(timer -> timer.count())
                .sum())
        .isZero();
  }

  /** A watch that reads the given number of responses. */
  private record Watcher(
      ClientCall<WatchRequest, WatchResponse> call, BlockingQueue<WatchResponse> responses) {}

  private Watcher watch(String key) throws InterruptedException {
    Watcher watcher = new Watcher(
        connect().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT),
        new LinkedBlockingQueue<>());
    watcher
        .call()
        .start(
            new ClientCall.Listener<>() {
              @Override
              public void onMessage(WatchResponse response) {
                watcher.responses().add(response);
              }
            },
            new Metadata());
    watcher.call().request(1);
    watcher
        .call()
        .sendMessage(WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
            .build());
    assertThat(watcher.responses().take().getCreated()).isTrue();
    return watcher;
  }

  @Test
  void watchersThatReadNothingShareTheMemoryOfAnEvent() throws InterruptedException {
    List<Watcher> paused = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      paused.add(watch("large"));
    }
    Watcher living = watch("large");
    living.call().request(2);
    byte[] value = new byte[1_000_000];
    new Random(1).nextBytes(value);
    for (int i = 0; i < 2; i++) {
      kv.put(Bytes.utf8("large"), Bytes.wrap(value));
      assertThat(living.responses().take().getEvents(0).getKv().getValue().toByteArray())
          .isEqualTo(value);
    }
    assertThat(
            meters.get("quorate.request.memory.used").tag("part", "large ranges").gauges().stream()
                .mapToDouble(Gauge::value)
                .max()
                .orElseThrow())
        .isBetween(1e6, 1e7);

    for (Watcher late : paused) {
      late.call().request(1);
      assertThat(late.responses().take().getEvents(0).getKv().getValue().toByteArray())
          .isEqualTo(value);
    }
  }

  @Test
  void aHugeTransactionIsRefusedAndItsConnectionGoesOn() {
    KVGrpc.KVBlockingStub etcd = KVGrpc.newBlockingStub(connect());
    RequestOp get = RequestOp.newBuilder()
        .setRequestRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
        .build();
    assertThatThrownBy(() -> etcd.txn(TxnRequest.newBuilder()
            .addAllSuccess(Collections.nCopies(1_000_000, get))
            .build()))
        .hasMessage("INVALID_ARGUMENT: etcdserver: too many operations in txn request");
    assertThat(etcd.put(put("after")).getHeader().getRevision()).isPositive();
  }

  /** A transaction keeps one key locked, so that the puts of that key time out. */
  @Test
  void theCallsThatAStormHasGivenUpAreNotExecuted() throws Exception {
    CompletableFuture<Void> locked = new CompletableFuture<>();
    CompletableFuture<Void> release = new CompletableFuture<>();
    KVGrpc.KVFutureStub storm = KVGrpc.newFutureStub(connect());
    try (QuorateClient holder = QuorateClient.open(ClientConfig.of(cluster.pdAddresses())
        .withTimeouts(TIMEOUT, TIMEOUT)
        .withTransactions(TransactionLimits.defaults().withLockTtl(Duration.ofMinutes(1)))
        .withCommitSteps(step -> !(step instanceof CommitStep.RequestRevision)
            || (locked.complete(null) && release.thenApply(done -> true).join())))) {
      CompletableFuture<?> held = holder
          .txn()
          .then(TxnOp.put(Bytes.utf8("a"), Bytes.EMPTY), TxnOp.put(Bytes.utf8("z"), Bytes.EMPTY))
          .commit();
      List<ListenableFuture<PutResponse>> waiting;
      try {
        CompletableFuture.anyOf(locked, held).get();
        assertThat(locked).isDone();
        awaitFailure(send(storm.withDeadlineAfter(Duration.ofSeconds(2)), i -> "a"));
        waiting = send(storm, i -> "a");
        awaitFailure(send(storm.withDeadlineAfter(Duration.ofSeconds(1)), i -> "b" + i));
        assertThat(
                KVGrpc.newBlockingStub(connect()).put(put("light")).getHeader().getRevision())
            .isPositive();
      } finally {
        release.complete(null);
      }
      held.join();
      for (ListenableFuture<PutResponse> put : waiting) {
        assertThat(put.get().getHeader().getRevision()).isPositive();
      }
      assertThat(kv.range(KeyRange.prefix(Bytes.utf8("b"))).count()).isZero();
    }
  }

  private static List<ListenableFuture<PutResponse>> send(
      KVGrpc.KVFutureStub stub, IntFunction<String> keys) {
    return IntStream.range(0, 200).mapToObj(i -> stub.put(put(keys.apply(i)))).toList();
  }

  private static void awaitFailure(List<ListenableFuture<PutResponse>> calls) {
    calls.forEach(call -> assertThatThrownBy(call::get).isInstanceOf(ExecutionException.class));
  }

  @Test
  void aPageSkipsTheKeysOfALargeDeletion() {
    KeyRange dropped = KeyRange.prefix(Bytes.utf8("o/"));
    kv.putAll(IntStream.range(100_000, 140_000)
        .boxed()
        .collect(Collectors.toMap(i -> Bytes.utf8("o/" + i), i -> Bytes.EMPTY)));
    long deletion =
        kv.deleteRange(dropped, DeleteOptions.DEFAULT.withTimeout(TIMEOUT)).revision();
    await()
        .atMost(TIMEOUT)
        .until(() -> cluster.client().locks(KeyRange.ALL, 1).join().isEmpty());
    Bytes reborn = Bytes.utf8("o/120000");
    long birth = kv.put(reborn, Bytes.EMPTY).revision();

    FunctionCounter records = meters.get("quorate.store.records.read").functionCounter();
    for (SortOrder order : List.of(SortOrder.ASCENDING, SortOrder.DESCENDING)) {
      RangeOptions page =
          RangeOptions.DEFAULT.withLimit(10).withoutCount().sortedBy(SortTarget.KEY, order);
      double before = records.count();
      assertThat(kv.range(dropped, page).kvs()).extracting(KeyValue::key).containsExactly(reborn);
      assertThat(records.count() - before).isLessThan(10_000);
      assertThat(kv.range(dropped, page.at(birth - 1)).kvs()).isEmpty();
      assertThat(kv.range(dropped, page.at(deletion - 1)).kvs()).hasSize(10);
    }
  }

  @Test
  void aWatchWithoutDeletionsHasEachPutAroundALargeDeletionOnce() throws InterruptedException {
    kv.putAll(IntStream.range(100_000, 130_000)
        .boxed()
        .collect(Collectors.toMap(i -> Bytes.utf8("o/" + i), i -> Bytes.EMPTY)));
    KeyRange all = KeyRange.prefix(Bytes.utf8("o/"));
    try (BlockingWatch watch = kv.watch(all, WatchOptions.DEFAULT.withoutDeletes())) {
      kv.deleteRange(all, DeleteOptions.DEFAULT.withTimeout(TIMEOUT));
      List<Long> puts = new ArrayList<>();
      for (int i = 129_999; i > 100_000; i -= 1_000) {
        puts.add(kv.put(Bytes.utf8("o/" + i), Bytes.EMPTY).revision());
      }
      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.client().locks(KeyRange.ALL, 1).join().isEmpty());
      puts.add(kv.put(Bytes.utf8("o/last"), Bytes.EMPTY).revision());

      List<Long> events = new ArrayList<>();
      while (!events.contains(puts.getLast())) {
        watch.take().events().forEach(event -> events.add(event.revision()));
      }
      assertThat(events).isEqualTo(puts);
    }
  }
}
