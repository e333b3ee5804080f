package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.client.DeleteOptions;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.lease.Lease;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseLeasesResponse;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.election.ElectionGrpc;
import io.quorate.proto.etcd.election.LeaderRequest;
import io.quorate.proto.etcd.election.LeaderResponse;
import io.quorate.testing.ReceivedResponses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Valid requests that together touch several times the heap of a store. Each load checks that all
 * of them are served, unless it names a refusal. They share large values, whose total alone exceeds
 * the least heap.
 */
final class BoundsLoads {
  private static final int KEYS = 100;
  private static final int VALUE_BYTES = 1_000_000;
  static final int CALLERS = 4 * KEYS;
  static final Bytes VALUE = Bytes.utf8("0123456789".repeat(VALUE_BYTES / 10));

  private final BoundsCluster cluster;
  private final QuorateClient client;

  BoundsLoads(BoundsCluster cluster) {
    this.cluster = cluster;
    this.client = cluster.client();
  }

  private static Bytes key(int number) {
    return Bytes.utf8("doc/" + number % KEYS);
  }

  /** Writes the large values that an earlier load has deleted or replaced. */
  void fill() {
    if (client.blocking().get(key(0)).filter(kv -> kv.value().equals(VALUE)).isEmpty()) {
      IntStream.range(0, KEYS).forEach(i -> client.blocking().put(key(i), VALUE));
    }
  }

  /**
   * Makes all calls at once. Each returns the length of the value that it has received, which is
   * dropped.
   */
  private static void assertAllReceiveTheValue(
      int calls, IntFunction<CompletableFuture<Integer>> call) {
    assertAllReturn(VALUE_BYTES, calls, call);
  }

  static void assertAllReturn(
      int expected, int calls, IntFunction<CompletableFuture<Integer>> call) {
    assertThat(outcomes(calls, call))
        .as("number of calls by outcome")
        .containsOnlyKeys(String.valueOf(expected));
  }

  /** Makes all calls at once, and counts their results and failures. */
  static Map<String, Long> outcomes(int calls, IntFunction<CompletableFuture<Integer>> call) {
    List<CompletableFuture<String>> all = IntStream.range(0, calls)
        .mapToObj(call)
        .map(one -> one.orTimeout(BoundsCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .handle((result, failure) -> String.valueOf(failure == null ? result : failure)))
        .toList();
    return all.stream()
        .map(CompletableFuture::join)
        .collect(Collectors.groupingBy(outcome -> outcome, Collectors.counting()));
  }

  private static <A> CompletableFuture<Integer> length(
      Consumer<StreamObserver<A>> call, Function<A, Optional<ByteString>> value) {
    return first(call, response -> value.apply(response).map(ByteString::size));
  }

  /** Returns the first length that a response of the call has. */
  static <A> CompletableFuture<Integer> first(
      Consumer<StreamObserver<A>> call, Function<A, Optional<Integer>> lengthOf) {
    CompletableFuture<Integer> length = new CompletableFuture<>();
    call.accept(new StreamObserver<>() {
      @Override
      public void onNext(A response) {
        lengthOf.apply(response).ifPresent(length::complete);
      }

      @Override
      public void onError(Throwable failure) {
        length.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {
        length.complete(0);
      }
    });
    return length;
  }

  private static RangeRequest get(int number) {
    return RangeRequest.newBuilder().setKey(key(number).toByteString()).build();
  }

  void sdkReads() {
    assertAllReceiveTheValue(CALLERS, i -> switch (i % 3) {
      case 0 -> client.get(key(i)).thenApply(kv -> kv.orElseThrow().value().length());
      case 1 ->
        client
            .range(KeyRange.of(key(i), Bytes.utf8("doc0")), RangeOptions.DEFAULT.withLimit(1))
            .thenApply(page -> page.kvs().get(0).value().length());
      default ->
        client
            .txn()
            .then(TxnOp.get(key(i)))
            .commit()
            .thenApply(done -> done.range(0).kvs().get(0).value().length());
    });
  }

  void etcdReads() {
    KVGrpc.KVStub kv = KVGrpc.newStub(cluster.connect());
    assertAllReceiveTheValue(
        CALLERS,
        i -> BoundsLoads.<RangeResponse>length(
            to -> kv.range(get(i), to), found -> Optional.of(found.getKvs(0).getValue())));
  }

  void jsonReads() {
    assertAllReceiveTheValue(
        2 * KEYS,
        i -> cluster
            .post(
                "/v3/kv/range",
                "{\"key\":\"" + Base64.getEncoder().encodeToString(key(i).unsafeArray()) + "\"}")
            .thenApply(status -> status == 200 ? VALUE_BYTES : status));
  }

  /**
   * The calls receive their headers and request no message. The responses of all later calls wait
   * in the store.
   */
  void unreadResponses() {
    ManagedChannel channel = cluster.connect();
    List<ClientCall<RangeRequest, RangeResponse>> calls = new ArrayList<>();
    CompletableFuture<Integer> first = new CompletableFuture<>();
    AtomicInteger open = new AtomicInteger(CALLERS);
    for (int i = 0; i < CALLERS; i++) {
      ClientCall<RangeRequest, RangeResponse> call =
          channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onHeaders(Metadata headers) {
              first.complete(0);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              if (open.decrementAndGet() == 0) {
                first.completeExceptionally(status.asException());
              }
            }
          },
          new Metadata());
      call.sendMessage(get(i));
      call.halfClose();
      calls.add(call);
    }
    assertThat(first).succeedsWithin(BoundsCluster.TIMEOUT);
    // As many reads pass the same region meanwhile.
    sdkReads();
    calls.forEach(call -> call.cancel("the load has ended", null));
  }

  void keptValues() {
    keepValues(client.leases().grant(3600).join().id());
  }

  private void keepValues(long lease) {
    PutOptions move = PutOptions.DEFAULT.ignoringValue().withLease(lease);
    long revision = client
        .commit(new Txn(
            List.of(),
            IntStream.range(0, KEYS)
                .mapToObj(i -> TxnOp.put(key(i), Bytes.EMPTY, move))
                .toList(),
            List.of()))
        .join()
        .revision();
    assertThat(client
            .blocking()
            .get(key(KEYS - 1))
            .filter(kv -> kv.value().equals(VALUE) && kv.lease() == lease)
            .map(kv -> kv.modRevision()))
        .hasValue(revision);
  }

  void sdkPreviousValues() {
    assertAllReceiveTheValue(
        KEYS,
        i -> i % 2 == 0
            ? client
                .deleteRange(KeyRange.single(key(i)), DeleteOptions.DEFAULT.withPrevious())
                .thenApply(done -> done.previous().get(0).value().length())
            : client
                .put(key(i), Bytes.EMPTY, PutOptions.DEFAULT.withPrevious())
                .thenApply(done -> done.previous().orElseThrow().value().length()));
  }

  void etcdPreviousValues() {
    KVGrpc.KVStub kv = KVGrpc.newStub(cluster.connect());
    assertAllReceiveTheValue(KEYS, i -> {
      PutRequest put =
          PutRequest.newBuilder().setKey(key(i).toByteString()).setPrevKv(true).build();
      DeleteRangeRequest delete =
          DeleteRangeRequest.newBuilder().setKey(put.getKey()).setPrevKv(true).build();
      TxnRequest txn = TxnRequest.newBuilder()
          .addSuccess(RequestOp.newBuilder().setRequestPut(put))
          .build();
      return switch (i % 3) {
        case 0 ->
          BoundsLoads.<PutResponse>length(
              to -> kv.put(put, to), done -> Optional.of(done.getPrevKv().getValue()));
        case 1 ->
          BoundsLoads.<DeleteRangeResponse>length(
              to -> kv.deleteRange(delete, to),
              done -> Optional.of(done.getPrevKvs(0).getValue()));
        default ->
          BoundsLoads.<TxnResponse>length(
              to -> kv.txn(txn, to),
              done ->
                  Optional.of(done.getResponses(0).getResponsePut().getPrevKv().getValue()));
      };
    });
  }

  /** One response with more values than the store's memory for requests. */
  void oneTransactionOfManyValues() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < KEYS; i++) {
      txn.addSuccess(
          i % 2 == 0
              ? RequestOp.newBuilder()
                  .setRequestPut(
                      PutRequest.newBuilder().setKey(key(i).toByteString()).setPrevKv(true))
              : RequestOp.newBuilder().setRequestRange(get(i)));
    }
    TxnResponse response = KVGrpc.newBlockingStub(cluster.connect()).txn(txn.build());
    assertThat(response.getResponsesList().stream()
            .map(op -> (op.hasResponsePut()
                    ? op.getResponsePut().getPrevKv()
                    : op.getResponseRange().getKvs(0))
                .getValue()
                .size()))
        .hasSize(KEYS)
        .containsOnly(VALUE_BYTES);
  }

  /** Transactions read and delete more short keys than a heap holds as objects. */
  void transactionsOverManyKeys() {
    int keys = 400_000;
    for (int from = 0; from < keys; from += 20_000) {
      client
          .putAll(
              IntStream.range(from, from + 20_000)
                  .boxed()
                  .collect(Collectors.toMap(
                      i -> Bytes.utf8("few/" + (1_000_000 + i)), i -> Bytes.EMPTY)),
              PutOptions.DEFAULT)
          .join();
    }
    TxnOp read = TxnOp.range(
        KeyRange.prefix(Bytes.utf8("few/")),
        RangeOptions.DEFAULT.withLimit(80_000).withoutCount());
    assertAllReturn(
        80_000,
        8,
        i -> client
            .txn()
            .then(read, TxnOp.put(Bytes.utf8("a-mark"), Bytes.EMPTY))
            .commit()
            .thenApply(done -> done.range(0).kvs().size()));
    TxnResponse response = KVGrpc.newBlockingStub(cluster.connect())
        .txn(TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("few/"))
                    .setRangeEnd(ByteString.copyFromUtf8("few0"))
                    .setPrevKv(true)))
            .build());
    assertThat(response.getResponses(0).getResponseDeleteRange().getPrevKvsCount())
        .isEqualTo(keys);
  }

  /** A store misses the writes of three times its heap, and receives them while it serves reads. */
  void returningFollower() {
    cluster.killStore(3);
    IntStream.range(0, 2 * KEYS).forEach(i -> client.blocking().put(key(i), VALUE));
    keptValues();
    cluster.startStore(3);
    sdkReads();
    cluster.assertReplicasEqual();
  }

  /**
   * The stores die while writes wait for their results, so the client repeats those that were
   * applied.
   */
  void retriedWrites() {
    CompletableFuture<Void> writes =
        CompletableFuture.runAsync(this::sdkPreviousValues, Thread.ofPlatform().daemon()::start);
    Awaitility.await()
        .atMost(BoundsCluster.TIMEOUT)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> client.count(KeyRange.single(key(0))).join() == 0);
    cluster.restartStores();
    assertThat(writes).succeedsWithin(BoundsCluster.TIMEOUT);
  }

  /** Each tenant has a region, and reads and watches a large value. */
  void manyTenants() {
    List<QuorateClient> tenants = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      client.namespaces().create("tenant-" + i).join();
      tenants.add(client.namespace("tenant-" + i));
    }
    List<Long> revisions = tenants.stream()
        .map(tenant -> tenant.blocking().put(key(0), VALUE).revision())
        .toList();
    assertAllReceiveTheValue(CALLERS, i -> {
      int tenant = i / 2 % tenants.size();
      return i % 2 == 0
          ? tenants
              .get(tenant)
              .get(key(0))
              .thenApply(kv -> kv.orElseThrow().value().length())
          : firstEvent(tenants.get(tenant), key(0), revisions.get(tenant));
    });
    tenants.forEach(QuorateClient::close);
  }

  ArrivalLoads arrivals() {
    return new ArrivalLoads(cluster);
  }

  void etcdWatchers() {
    Bytes watched = Bytes.utf8("watched");
    long next = client.blocking().put(Bytes.utf8("a-mark"), Bytes.EMPTY).revision() + 1;
    WatchRequest create = WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder().setKey(watched.toByteString()).setStartRevision(next))
        .build();
    List<WatchGrpc.WatchStub> connections =
        Stream.generate(() -> WatchGrpc.newStub(cluster.connect())).limit(20).toList();
    CountDownLatch created = new CountDownLatch(CALLERS);
    List<CompletableFuture<Integer>> events = IntStream.range(0, CALLERS)
        .mapToObj(i -> BoundsLoads.<WatchResponse>length(
            to -> connections.get(i % connections.size()).watch(to).onNext(create), response -> {
              if (response.getCreated()) {
                created.countDown();
              }
              return response.getEventsList().stream()
                  .findFirst()
                  .map(event -> event.getKv().getValue());
            }))
        .toList();
    Awaitility.await().atMost(BoundsCluster.TIMEOUT).until(() -> created.getCount() == 0);
    client.blocking().put(watched, VALUE);
    assertAllReceiveTheValue(CALLERS, events::get);
  }

  void sdkWatchers() {
    Bytes watched = Bytes.utf8("watched");
    long revision = client.blocking().put(watched, VALUE).revision();
    try (QuorateClient own = cluster.newClient()) {
      assertAllReceiveTheValue(CALLERS, i -> firstEvent(own, watched, revision));
    }
  }

  private static CompletableFuture<Integer> firstEvent(
      QuorateClient watcher, Bytes key, long revision) {
    CompletableFuture<Integer> length = new CompletableFuture<>();
    watcher.watch(
        KeyRange.single(key),
        WatchOptions.DEFAULT.from(revision),
        update ->
            update.events().forEach(event -> length.complete(event.kv().value().length())));
    return length;
  }

  /** Calls list, and one command deletes, more long keys than a heap can hold. */
  void leaseWithManyKeys() {
    long lease = client.leases().grant(3600).join().id();
    for (int from = 0; from < 40_000; from += 2_000) {
      Map<Bytes, Bytes> some = IntStream.range(from, from + 2_000)
          .boxed()
          .collect(
              Collectors.toMap(i -> Bytes.utf8("event/" + i + "e".repeat(500)), i -> Bytes.EMPTY));
      client.putAll(some, PutOptions.DEFAULT.withLease(lease)).join();
    }
    LeaseGrpc.LeaseStub etcd = LeaseGrpc.newStub(cluster.connect());
    LeaseTimeToLiveRequest withKeys =
        LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    assertAllReturn(
        40_000,
        16,
        i -> BoundsLoads.<LeaseTimeToLiveResponse>first(
            to -> etcd.leaseTimeToLive(withKeys, to), found -> Optional.of(found.getKeysCount())));
    client.leases().revoke(lease).join();
    assertThat(client.count(KeyRange.prefix(Bytes.utf8("event/"))).join()).isZero();
  }

  private List<Long> grantUntilRefused() {
    List<Long> granted = new ArrayList<>();
    Set<String> refusals = new HashSet<>();
    while (refusals.isEmpty()) {
      for (CompletableFuture<Lease> grant :
          Stream.generate(() -> client.leases().grant(3600)).limit(2_000).toList()) {
        try {
          granted.add(grant.join().id());
        } catch (CompletionException refused) {
          refusals.add(refused.getMessage());
        }
      }
    }
    assertThat(refusals).allMatch(message -> message.contains("the memory for leases is in use"));
    return granted;
  }

  /** Grants leases until the stores refuse more, and lists them in many calls at once. */
  void manyLeases() {
    List<Long> granted = grantUntilRefused();
    assertThat(granted.size()).isGreaterThan(50_000);
    LeaseGrpc.LeaseStub etcd = LeaseGrpc.newStub(cluster.connect());
    assertAllReturn(
        client.leases().list().join().size(),
        32,
        i -> BoundsLoads.<LeaseLeasesResponse>first(
            to -> etcd.leaseLeases(LeaseLeasesRequest.getDefaultInstance(), to),
            found -> Optional.of(found.getLeasesCount())));

    granted.stream()
        .limit(10_000)
        .map(client.leases()::revoke)
        .toList()
        .forEach(CompletableFuture::join);
    assertThat(client.leases().grant(3600)).succeedsWithin(BoundsCluster.TIMEOUT);
  }

  /** Watches and leases take all that they can get, and then several loads run at the same time. */
  void allKindsAtOnce() throws InterruptedException {
    // Before the watches: with the leases of earlier loads they leave no memory for another one.
    long lease = client.leases().grant(3600).join().id();
    watchUntilRefused();
    var _ = grantUntilRefused();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<CompletableFuture<Void>> loads = Stream.<Runnable>of(
              this::sdkReads, this::etcdReads, this::jsonReads, () -> keepValues(lease))
          .map(load -> CompletableFuture.runAsync(load, threads))
          .toList();
      assertThat(loads)
          .allSatisfy(
              load -> assertThat(load).succeedsWithin(BoundsCluster.TIMEOUT.multipliedBy(2)));
    } finally {
      threads.shutdownNow();
    }
  }

  private void watchUntilRefused() throws InterruptedException {
    ReceivedResponses<WatchResponse> responses = new ReceivedResponses<>();
    StreamObserver<WatchRequest> stream = WatchGrpc.newStub(cluster.connect()).watch(responses);
    Set<String> refusals = new HashSet<>();
    for (int from = 0; refusals.isEmpty(); from += CALLERS) {
      IntStream.range(from, from + CALLERS)
          .forEach(i -> stream.onNext(WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("idle/" + i)))
              .build()));
      for (int i = 0; i < CALLERS; i++) {
        WatchResponse response = responses.next();
        if (response.getCanceled()) {
          refusals.add(response.getCancelReason());
        }
      }
    }
    assertThat(refusals).allMatch(reason -> reason.contains("too many watches"));
  }

  /** Each observer of a leader with a large value receives it, or is refused. */
  void electionObservers() {
    client.blocking().put(Bytes.utf8("election/1"), VALUE);
    ElectionGrpc.ElectionStub etcd = ElectionGrpc.newStub(cluster.connect());
    LeaderRequest name =
        LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("election")).build();
    List<CompletableFuture<Status.Code>> outcomes = Stream.generate(
            () -> BoundsLoads.<LeaderResponse>length(
                    to -> etcd.observe(name, to),
                    leader -> Optional.of(leader.getKv().getValue()))
                .thenApply(length -> length == VALUE_BYTES ? Status.Code.OK : Status.Code.DATA_LOSS)
                .exceptionally(failure -> Status.fromThrowable(failure).getCode()))
        .limit(CALLERS)
        .toList();
    assertThat(outcomes).allSatisfy(one -> assertThat(one).succeedsWithin(BoundsCluster.TIMEOUT));
    assertThat(outcomes.stream().map(CompletableFuture::join))
        .containsOnly(Status.Code.OK, Status.Code.RESOURCE_EXHAUSTED);
  }

  /** Transactions over both regions, whose locks carry their values. */
  void largeTransactions() {
    List<CompletableFuture<?>> all = IntStream.range(0, 24)
        .<CompletableFuture<?>>mapToObj(i -> client.transact(txn -> {
          IntStream.range(0, 8)
              .forEach(part ->
                  txn.put(Bytes.utf8((part % 2 == 0 ? "a/" : "z/") + i + "/" + part), VALUE));
          return CompletableFuture.completedFuture(true);
        }))
        .toList();
    assertThat(all).allSatisfy(one -> assertThat(one).succeedsWithin(BoundsCluster.TIMEOUT));
  }
}
