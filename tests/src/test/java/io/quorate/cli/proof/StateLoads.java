package io.quorate.cli.proof;

import static io.quorate.cli.proof.MeasuredServer.TIMEOUT;
import static io.quorate.cli.proof.MeasuredTenant.each;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.StreamObserver;
import io.quorate.client.BlockingWatch;
import io.quorate.client.DeleteOptions;
import io.quorate.client.placement.RegionSpread;
import io.quorate.client.watch.WatchOptions;
import io.quorate.memory.MemoryBudget.Role;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.NamespaceRoot;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.PrewriteRequest;
import io.quorate.proto.RequestBatch;
import io.quorate.proto.Response;
import io.quorate.proto.ResponseBatch;
import io.quorate.proto.StoreServiceGrpc;
import io.quorate.proto.WatchServiceGrpc;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Creates things that stay in a server, as one tenant. Each method is a row of the test. */
final class StateLoads {
  private static final int LONG_BYTES = 8_000;
  private static final String LONG = "x".repeat(LONG_BYTES);

  /** The first bytes of an HTTP/2 connection, and its empty settings. */
  private static final byte[] PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

  /** Compares the memory with the accounts. */
  interface Check {
    void at(String moment) throws Exception;
  }

  /** Counts the responses of a stream of etcd's watches. A refused watch counts as created too. */
  private static final class WatchCounts implements StreamObserver<WatchResponse> {
    final AtomicInteger created = new AtomicInteger();
    final AtomicInteger cancelled = new AtomicInteger();
    final AtomicInteger events = new AtomicInteger();
    final Set<String> refusals = ConcurrentHashMap.newKeySet();

    @Override
    public void onNext(WatchResponse response) {
      if (response.getCanceled()) {
        cancelled.incrementAndGet();
        refusals.add(response.getCancelReason());
      }
      created.addAndGet(response.getCreated() ? 1 : 0);
      events.addAndGet(response.getEventsCount());
    }

    @Override
    public void onError(Throwable failure) {
      refusals.add(failure.toString());
    }

    @Override
    public void onCompleted() {}
  }

  private final MeasuredTenant tenant;
  private final Check check;

  StateLoads(MeasuredTenant tenant, Check check) {
    this.tenant = tenant;
    this.check = check;
  }

  /** Returns false if the server has closed the connection instead of sending its settings. */
  private boolean idleConnection(int port) throws IOException {
    Socket socket = tenant.own(new Socket(InetAddress.getLoopbackAddress(), port));
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    try {
      socket.getOutputStream().write(PREFACE);
      return socket.getInputStream().read() >= 0;
    } catch (SocketException reset) {
      return false;
    }
  }

  /** Takes all connections that the tenant gets, and then fills the shared port with idle ones. */
  void connections() throws Exception {
    int accepted = 0;
    while (idleConnection(tenant.server.tenantPort())) {
      accepted++;
    }
    check.at(accepted + " idle connections");
    for (int i = 0; i < accepted; i++) {
      idleConnection(tenant.server.port());
    }
    assertThat(idleConnection(tenant.server.port()))
        .as("a new connection is accepted")
        .isTrue();
    assertThat(tenant.server.get(tenant.server.port(), "/livez").statusCode()).isEqualTo(200);
    MeasuredTenant.call(tenant.connectAsNeighbour(), "KV/Range", "key: 'a'").join();
  }

  /** Opens streams on the shared port until the tenant's share is used. */
  void streams() throws Exception {
    for (int connection = 0; connection < 8; connection++) {
      Channel channel = tenant.connectToSharedPort();
      MeasuredTenant.flush(channel);
      for (int i = 0; i < 900; i++) {
        MeasuredTenant.start(channel, WatchGrpc.getWatchMethod(), List.of());
      }
      MeasuredTenant.flush(channel);
    }
    check.at("idle streams");
    Channel neighbour = tenant.connectAsNeighbour();
    each(200, i -> MeasuredTenant.call(neighbour, "Watch/Watch", "create_request {key: 'w'}"));
  }

  /** Creates watches of keys and of prefixes on one stream. None may be refused. */
  void watches(int count, boolean ofTenant) throws Exception {
    Channel channel = ofTenant ? tenant.connect() : tenant.connectAsNeighbour();
    WatchCounts counts = new WatchCounts();
    StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel).watch(counts);
    for (int i = 0; i < count; i++) {
      WatchRequest.Builder request = WatchRequest.newBuilder();
      request
          .getCreateRequestBuilder()
          .setKey(ByteString.copyFromUtf8(String.format(Locale.ROOT, "/devices/%05d/", i)))
          .setRangeEnd(ByteString.copyFromUtf8(
              i % 2 == 0 ? "" : String.format(Locale.ROOT, "/devices/%05d0", i)));

      stream.onNext(request.build());
    }
    await()
        .atMost(TIMEOUT)
        .until(() -> counts.created.get() == count || !counts.refusals.isEmpty());
    assertThat(counts.refusals).isEmpty();
    int step = 25;
    each(
        count / step,
        i -> MeasuredTenant.call(
            channel, "KV/Put", String.format(Locale.ROOT, "key: '/devices/%05d/'", i * step)));

    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(counts.events)
            .as("events; ended watches: %s", counts.refusals)
            .hasValue(count / step));
    check.at(count + " watches");
  }

  /** A burst of more watches than fit. Each one that is accepted must get its event. */
  void tooManyWatches() throws Exception {
    int count = 14_000;
    Channel channel = tenant.connectAsNeighbour();
    WatchCounts counts = new WatchCounts();
    StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel).watch(counts);
    WatchRequest.Builder request = WatchRequest.newBuilder();
    for (int i = 0; i < count; i++) {
      // Equal ranges would share their watch in the region.
      request
          .getCreateRequestBuilder()
          .setKey(ByteString.copyFromUtf8("config"))
          .setRangeEnd(ByteString.copyFromUtf8("d" + i));
      stream.onNext(request.build());
    }
    await().atMost(TIMEOUT).until(() -> counts.created.get() == count);
    int accepted = count - counts.cancelled.get();
    assertThat(accepted).isStrictlyBetween(count / 2, count);
    MeasuredTenant.call(channel, "KV/Put", "key: 'config'").join();
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(counts.events).hasValue(accepted));
    check.at(accepted + " watches");
  }

  /** Refused watches leave only their responses. */
  void unreadCreations() throws Exception {
    Channel channel = tenant.connectWithoutReading();
    Message refused =
        EtcdSamples.parse(WatchGrpc.getWatchMethod(), "create_request {key: 'b' range_end: 'a'}");
    ClientCall<Message, ?> stream = MeasuredTenant.start(
        channel, WatchGrpc.getWatchMethod(), Collections.nCopies(15_000, refused));
    await().atMost(TIMEOUT).until(stream::isReady);
    MeasuredTenant.flush(channel);
    check.at("unread responses to creations");
  }

  /** Leaves many small responses unread, while a neighbour reads larger ones. */
  void unreadGets() throws Exception {
    tenant.call("KV/Put", "key: 'k' value: '" + "v".repeat(4_000) + "'").join();
    Channel neighbour = tenant.connectAsNeighbour();
    MeasuredTenant.call(neighbour, "KV/Put", "key: 'k' value: '" + "v".repeat(10_000) + "'")
        .join();
    Channel slow = tenant.connectWithoutReading();
    Message get = EtcdSamples.parse(KVGrpc.getRangeMethod(), "key: 'k'");
    for (int i = 0; i < 1_500; i++) {
      MeasuredTenant.start(slow, KVGrpc.getRangeMethod(), List.of(get));
    }
    MeasuredTenant.flush(slow);
    check.at("unread gets");
    each(
        50,
        i ->
            MeasuredTenant.call(neighbour, "KV/Range", "key: 'k'").orTimeout(20, TimeUnit.SECONDS));
  }

  /** Sends keep-alives on streams that read no response, so that the server stops reading too. */
  void unreadKeepAlives() throws Exception {
    tenant.call("Lease/LeaseGrant", "TTL: 3600 ID: 1").join();
    MethodDescriptor<?, ?> method = LeaseGrpc.getLeaseKeepAliveMethod();
    List<Message> requests =
        new ArrayList<>(Collections.nCopies(1_500, EtcdSamples.parse(method, "ID: 1")));
    requests.addAll(Collections.nCopies(
        900, variants(method, "ID: 1", 0).get("LeaseKeepAliveRequest.unknown")));
    Channel channel = tenant.connectWithoutReading();
    for (int stream = 0; stream < 4; stream++) {
      ClientCall<Message, ?> call = MeasuredTenant.start(channel, method, requests);
      await().atMost(TIMEOUT).until(call::isReady);
    }
    check.at("unread keep-alives");
    assertThat(metric("used_bytes", "unread requests")).isPositive();
  }

  /** Watches by JSON on the shared port, each on its own connection, which the tenant pays for. */
  void jsonWatches() throws Exception {
    int count = 400;
    String body = "{\"create_request\":{\"key\":\"aw==\"}}";
    byte[] request = ("POST /v3/watch HTTP/1.1\r\nHost: store\r\nAuthorization: "
            + tenant.login("root") + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
        .getBytes(StandardCharsets.US_ASCII);
    for (int i = 0; i < count; i++) {
      Socket socket =
          tenant.own(new Socket(InetAddress.getLoopbackAddress(), tenant.server.port()));
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.getOutputStream().write(request);
      assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
          .isEqualTo("HTTP/1.1 200");
    }
    check.at(count + " JSON watches");
    String ofTenant = "quorate_namespace_memory_bytes(?=.*\"connections\")(?=.*\"tenant\").*";
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(MeasuredServer.sum(tenant.server.metrics(ofTenant)))
            .isGreaterThanOrEqualTo(count * 10_240L));
  }

  void sdkWatches() throws Exception {
    int count = 3_000;
    List<BlockingWatch> watches = IntStream.range(0, count)
        .mapToObj(i -> tenant.own(tenant
            .client
            .blocking()
            .watch(KeyRange.single(Bytes.utf8(i + "x".repeat(500))), WatchOptions.DEFAULT)))
        .toList();
    check.at(watches.size() + " watches of the SDK");
  }

  /** Watches of the SDK's protocol that are refused, on a stream that reads no response. */
  void unreadSdkRefusals() throws Exception {
    var request = io.quorate.proto.WatchRequest.newBuilder();
    request
        .getEnvelopeBuilder()
        .setClusterId(tenant.client.placement().clusterId())
        .setProtocolVersion(Protocol.VERSION);
    IntStream.rangeClosed(1, 1_000).forEach(id -> request.addCreatesBuilder().setWatchId(id));
    Channel channel = tenant.connectToSharedPort();
    ClientCall<Message, ?> stream = MeasuredTenant.start(
        channel, WatchServiceGrpc.getWatchMethod(), Collections.nCopies(300, request.build()));
    await().atMost(TIMEOUT).until(stream::isReady);
    MeasuredTenant.flush(channel);
    check.at("unread refusals of the SDK's watches");
  }

  /** A split moves all watches at once, to regions with long borders. They must continue. */
  void movedWatches() throws Exception {
    Bytes key = Bytes.utf8("07y");
    List<BlockingWatch> watches = IntStream.range(0, 8_000)
        .mapToObj(i ->
            tenant.own(tenant.client.blocking().watch(KeyRange.single(key), WatchOptions.DEFAULT)))
        .toList();
    splitAt(longSplitKeys(16));
    tenant.client.blocking().put(key, Bytes.EMPTY);
    for (BlockingWatch watch : watches) {
      assertThat(watch.poll(TIMEOUT).orElseThrow().events()).hasSize(1);
    }
    check.at("moved watches");
  }

  private static List<Bytes> longSplitKeys(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Bytes.utf8(String.format(Locale.ROOT, "%02d", i) + LONG))
        .toList();
  }

  private void addLargeRole(int permissions) {
    tenant.call("Auth/RoleAdd", "name: 'sites'").join();
    each(
        permissions,
        i -> tenant.call(
            "Auth/RoleGrantPermission",
            String.format(
                Locale.ROOT,
                "name: 'sites' perm {permType: READWRITE key: '/%d/%s' range_end: '/%d0'}",
                i,
                LONG,
                i)));
    tenant
        .call("Auth/RoleGrantPermission", "name: 'sites' perm {key: 'config'}")
        .join();
  }

  /** Each watch is of another user of a large role, and sees another version of the rules. */
  void watchesBetweenChangesOfUsers() throws Exception {
    addLargeRole(100);
    for (int i = 0; i < 10; i++) {
      Channel device = tenant.connect(tenant.addUser("device-" + i, "sites"));
      WatchResponse created = (WatchResponse)
          MeasuredTenant.call(device, "Watch/Watch", "create_request {key: 'config'}")
              .join();
      assertThat(created.getCanceled()).isFalse();
    }
    check.at("watches of ten users");
  }

  /** Users with a role each, which has one permission. */
  void usersAndRoles() throws Exception {
    int count = Integer.getInteger("state.count", 200);
    each(
        count,
        i -> tenant
            .call("Auth/RoleAdd", "name: 'role-" + i + "'")
            .thenCombine(
                tenant.call("Auth/UserAdd", "name: 'user-" + i + "' options {no_password: true}"),
                (role, user) -> user)
            .thenCompose(added -> tenant
                .call(
                    "Auth/UserGrantRole",
                    String.format(Locale.ROOT, "user: 'user-%d' role: 'role-%d'", i, i))
                .thenCombine(
                    tenant.call(
                        "Auth/RoleGrantPermission",
                        String.format(Locale.ROOT, "name: 'role-%d' perm {key: '%d'}", i, i)),
                    (a, b) -> b)));
    tenant.call("KV/Range", "key: 'a'").join();
    check.at(count + " users and roles");
  }

  private void splitAt(List<Bytes> keys) {
    await().atMost(TIMEOUT).pollInSameThread().until(() -> {
      new RegionSpread(tenant.client.placement()).splitAt(keys);
      return tenant.client.placement().listRegions().join().size() > keys.size();
    });
  }

  /** Leases with a key in a region whose borders are long. */
  void leases() throws Exception {
    splitAt(List.of(Bytes.utf8("k" + LONG.repeat(2)), Bytes.utf8("m" + LONG.repeat(2))));
    each(
        1_000,
        i -> tenant
            .call("Lease/LeaseGrant", "TTL: 3600 ID: " + (i + 1))
            .thenCompose(granted -> tenant.call(
                "KV/Put", String.format(Locale.ROOT, "key: 'l%d' lease: %d", i, i + 1))));
    check.at("leases");
    tenant.server.restart(Role.STORE.leastBytes());
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> tenant.client.blocking().leases().list().size() == 1_000);
    check.at("leases after a restart");
  }

  /** Locks of a transaction with a long primary key, whose client has gone. */
  void locks() throws Exception {
    long start = tenant.client.blocking().snapshot().revision();
    for (int first = 1; first < 15; first += 5) {
      prewrite(start, first, 5);
    }
    check.at("7,500 locks");
  }

  private void prewrite(long start, int first, int parts) throws Exception {
    RegionDescriptor region =
        tenant.client.placement().listRegions().join().get(0).region();

    RequestBatch.Builder batch = RequestBatch.newBuilder();
    batch
        .getEnvelopeBuilder()
        .setClusterId(tenant.client.placement().clusterId())
        .setProtocolVersion(Protocol.VERSION);
    for (int part = first; part < first + parts; part++) {
      PrewriteRequest.Builder prewrite = batch
          .addRequestsBuilder()
          .setRequestId(part)
          .setRegionId(region.id().value())
          .setEpoch(Wire.epoch(region.epoch()))
          .setTimeoutMs((int) TIMEOUT.toMillis())
          .getPrewriteBuilder()
          .setTxnId(ByteString.copyFromUtf8(String.format(Locale.ROOT, "%016d", 1)))
          .setStartRevision(start)
          .setTtlMs(20_000)
          .setPrimary(ByteString.copyFromUtf8("1/0" + "x".repeat(500)));
      for (int key = 0; key < 500; key++) {
        prewrite
            .addMutationsBuilder()
            .setSub(500 * part + key)
            .setKey(ByteString.copyFromUtf8(part + "/" + key + "x".repeat(500)))
            .getPutBuilder();
      }
    }
    CompletableFuture<Void> locked = new CompletableFuture<>();
    StoreServiceGrpc.newStub(tenant.connectToSharedPort())
        .exchange(new StreamObserver<>() {
          private int left = batch.getRequestsCount();

          @Override
          public void onNext(ResponseBatch responses) {
            for (Response response : responses.getResponsesList()) {
              if (response.hasRefusal() || response.hasRegionError()) {
                locked.completeExceptionally(new AssertionError(response.toString()));
              } else if (--left == 0) {
                locked.complete(null);
              }
            }
          }

          @Override
          public void onError(Throwable failure) {
            locked.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {}
        })
        .onNext(batch.build());
    locked.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  void regions() throws Exception {
    splitAt(longSplitKeys(48));
    each(48, i -> tenant.call("KV/Put", String.format(Locale.ROOT, "key: '%02dy'", i)));
    check.at("regions with long borders");
  }

  /** Keys that differ only at their end. Regions for all of them would not fit into the heap. */
  void longBorders() throws Exception {
    String common = LONG.repeat(25);
    for (int i = 0; i < 200; i++) {
      tenant
          .client
          .blocking()
          .put(Bytes.utf8(common + String.format(Locale.ROOT, "%03d", i)), Bytes.EMPTY);
    }
    await()
        .atMost(TIMEOUT)
        .failFast(tenant.server::assertAlive)
        .until(() -> metric("refusals_total", "replicas") > 0);
    assertThat(metric("used_bytes", "replicas")).isLessThan(metric("limit_bytes", "replicas"));
  }

  private long metric(String name, String account) throws Exception {
    return MeasuredServer.sum(
        tenant.server.metrics("quorate_request_memory_" + name + ".*\"" + account + "\".*"));
  }

  void namespaces() throws Exception {
    for (int i = 0; i < 12; i++) {
      String name = "other-" + i;
      int port = tenant.server.tenantPort() + 1 + i;
      tenant
          .operator
          .namespaces()
          .create(
              name,
              NamespaceSettings.newBuilder().setPort(port).build(),
              NamespaceRoot.newBuilder().setPassword(MeasuredTenant.PASSWORD).build())
          .join();
      tenant.own(() -> tenant.operator.namespaces().drop(name).join());
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> MeasuredTenant.call(tenant.connectAsRoot(port), "KV/Put", "key: 'k'")
                  .join()
              != null);
    }
    check.at("namespaces");
  }

  void barriers() throws Exception {
    String text = "x".repeat(250);
    each(
        500, i -> tenant.client.placement().history().hold(i + text, text, 0, Duration.ofHours(1)));
    check.at("barriers");
  }

  /** Their deletion and their garbage collection must not hold them all at once. */
  void deletedLongKeys() throws Exception {
    for (int i = 0; i < 250; i++) {
      tenant
          .client
          .blocking()
          .put(Bytes.utf8(String.format(Locale.ROOT, "%03d", i) + LONG.repeat(20)), Bytes.EMPTY);
    }
    tenant.client.blocking().deleteRange(KeyRange.ALL, DeleteOptions.DEFAULT);
    long last = tenant.client.blocking().put(Bytes.utf8("last"), Bytes.EMPTY).revision();
    tenant.client.compactAndRemove(last, TIMEOUT).join();
    check.at("deleted long keys");
  }

  /** The scan that measures them must fit into the heap, also right after a start. */
  void longKeys() throws Exception {
    each(
        2_000,
        i -> tenant.client.put(
            Bytes.utf8(String.format(Locale.ROOT, "%04d", i) + LONG.repeat(5)), Bytes.EMPTY));
    tenant.server.restart(Role.STORE.leastBytes());
    await()
        .atMost(TIMEOUT)
        .failFast(tenant.server::assertAlive)
        .ignoreExceptions()
        .until(() -> tenant.operator.namespaces().show("tenant").join().getKeys() >= 2_000);
    check.at("long keys");
  }

  /**
   * Calls each method of a service with each variable field long in turn, and reads no response.
   * With {@code -Dstate.count} there are so many calls for each field, which is measured by itself.
   */
  void unreadCalls(ServiceDescriptor service) throws Exception {
    Integer count = Integer.getInteger("state.count");
    tenant.call("Lease/LeaseGrant", "TTL: 3600 ID: 1").join();
    tenant.call("KV/Put", "key: 'small' value: '" + "v".repeat(3_000) + "'").join();
    tenant
        .call("KV/Put", "key: 'large' value: '" + LONG.repeat(8) + "' lease: 1")
        .join();
    tenant
        .call("Election/Campaign", "name: 'held' lease: 1 value: '" + LONG.repeat(8) + "'")
        .join();
    if (service.equals(AuthGrpc.getServiceDescriptor())) {
      addLargeRole(16);
    }
    Channel channel = tenant.connectWithoutReading();
    for (MethodDescriptor<?, ?> method : service.getMethods()) {
      for (String sample : EtcdSamples.of(method)) {
        for (String field : variants(method, sample, 0).keySet()) {
          List<ClientCall<Message, ?>> calls = new ArrayList<>();
          for (int i = 0; i < (count == null ? 40 : count); i++) {
            calls.add(MeasuredTenant.start(
                channel,
                method,
                List.of(Objects.requireNonNull(variants(method, sample, i).get(field)))));
          }
          if (count != null) {
            MeasuredTenant.flush(channel);
            check.at(EtcdSamples.name(method) + " with a long " + field);
            calls.forEach(call -> call.cancel("measured", null));
          }
        }
      }
    }
    MeasuredTenant.flush(channel);
    check.at("unread calls");
  }

  private static Map<String, Message> variants(
      MethodDescriptor<?, ?> method, String sample, int number) {
    return EtcdSamples.lengthened(
        EtcdSamples.parse(method, sample.replace("#", Integer.toString(number))), LONG_BYTES);
  }
}
