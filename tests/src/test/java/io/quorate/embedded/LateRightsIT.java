package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat.ParseException;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.TxnOp;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.model.Bytes;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A request of etcd's API is admitted, waits for a lock or a leader, and continues after users have
 * changed.
 */
class LateRightsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Bytes LEFT = Bytes.utf8("app/a");
  private static final Bytes RIGHT = Bytes.utf8("app/z");
  private static final Bytes HOLDER = Bytes.utf8("holder");
  private static final MeterRegistry METERS = new SimpleMeterRegistry();
  private static final AtomicInteger USERS = new AtomicInteger();
  private static EmbeddedCluster cluster;
  private static ManagedChannel channel;
  private static QuorateClient root;

  enum Kind {
    PUT,
    TXN_OVER_REGIONS,
    DELETION_OVER_REGIONS,
    TXN_THAT_ONLY_READS
  }

  @BeforeAll
  static void start() throws ParseException {
    cluster = EmbeddedCluster.builder()
        .stores(1)
        .splitKeys("app/m")
        .clusterKey(ClusterKey.random())
        .storeMeters(() -> METERS)
        .start();
    Users.addRoot(cluster);
    Users.enable(cluster);
    channel =
        NettyChannelBuilder.forTarget(cluster.storeAddress(1)).usePlaintext().build();
    root = QuorateClient.open(asRoot(cluster));
  }

  @AfterAll
  static void stop() {
    root.close();
    channel.shutdownNow();
    cluster.close();
  }

  private static ClientConfig asRoot(EmbeddedCluster of) {
    return ClientConfig.of(of.pdAddresses())
        .withTimeouts(TIMEOUT, Duration.ofSeconds(10))
        .withCredentials(Credentials.user("root", "secret"));
  }

  @ParameterizedTest
  @EnumSource
  void requestOfADeletedUserNeitherWritesNorReads(Kind kind) throws Exception {
    Future<?> response = sendAround(kind, "user_delete {name: '%s'}");

    assertThatThrownBy(() -> response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .hasMessageMatching(".*(invalid auth token|has lost a permission).*");
    assertThat(values()).containsExactly(HOLDER, HOLDER);
  }

  @ParameterizedTest
  @EnumSource
  void requestSucceedsAfterAChangeOfOtherUsers(Kind kind) throws Exception {
    sendAround(kind, "role_add {name: 'beside-%s'}").get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

    assertThat(values().equals(List.of(HOLDER, HOLDER)))
        .isEqualTo(kind == Kind.TXN_THAT_ONLY_READS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPreparedTransactionCommitsOnlyWithItsPermission(boolean revoked) throws Exception {
    String user = "user" + USERS.incrementAndGet();
    Users.add(root, user, "READWRITE");
    root.blocking().putAll(Map.of(LEFT, HOLDER, RIGHT, HOLDER));
    CompletableFuture<Void> prepared = new CompletableFuture<>();
    CompletableFuture<Void> release = new CompletableFuture<>();
    try (QuorateClient late = QuorateClient.open(asRoot(cluster)
        .withCredentials(Credentials.user(user, "secret"))
        .withTransactions(TransactionLimits.defaults().withLockTtl(TIMEOUT))
        .withCommitSteps(step -> {
          if (step instanceof CommitStep.RequestRevision) {
            prepared.complete(null);
            release.join();
          }
          return true;
        }))) {
      CompletableFuture<?> commit =
          late.txn().then(TxnOp.put(LEFT, LEFT), TxnOp.put(RIGHT, RIGHT)).commit();
      try {
        prepared.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        Users.administer(
            root,
            (revoked ? "role_delete {role: '%s'}" : "role_add {name: 'beside-%s'}")
                .formatted(user));
      } finally {
        release.complete(null);
      }
      assertThat(commit
              .handle((result, failure) -> failure instanceof RefusedException)
              .join())
          .isEqualTo(revoked);
    }
    assertThat(values()).isEqualTo(revoked ? List.of(HOLDER, HOLDER) : List.of(LEFT, RIGHT));
  }

  @Test
  void deletedUserNeitherGrantsNorRevokesALease() throws Exception {
    try (EmbeddedCluster three =
        EmbeddedCluster.builder().stores(3).clusterKey(ClusterKey.random()).start()) {
      Users.addRoot(three);
      Users.enable(three);
      ManagedChannel toFirst =
          NettyChannelBuilder.forTarget(three.storeAddress(1)).usePlaintext().build();
      try (QuorateClient admin = QuorateClient.open(asRoot(three))) {
        Users.administer(admin, "user_add {name: 'late' password: 'secret'}");
        Users.administer(admin, "grant_role {user: 'late' role: 'root'}");
        Channel asUser = login(toFirst, "late");
        long lease = admin.leases().grant(600).join().id();
        three.killStore(2);
        three.killStore(3);
        LeaseGrpc.LeaseFutureStub leases =
            LeaseGrpc.newFutureStub(asUser).withDeadlineAfter(TIMEOUT);
        // Its region has no majority, so it waits for a leader and is not logged.
        Awaitility.await()
            .atMost(TIMEOUT)
            .until(() -> Engines.of(three, 1).led().isEmpty());
        List<Future<?>> waiting = List.of(
            leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()),
            leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()));
        // The connection delivers this call after the two, so they have been admitted.
        login(toFirst, "late");
        Users.administer(admin, "user_delete {name: 'late'}");
        three.startStore(2);

        for (Future<?> response : waiting) {
          assertThatThrownBy(response::get).isInstanceOf(ExecutionException.class);
        }
        assertThat(admin.leases().list().join()).containsExactly(lease);
      } finally {
        toFirst.shutdownNow();
      }
    }
  }

  private static List<Bytes> values() {
    return root.blocking().getAll(List.of(LEFT, RIGHT)).values().stream()
        .map(KeyValue::value)
        .toList();
  }

  /** Makes the change while the request of a new user waits for the locks of a transaction. */
  private static Future<?> sendAround(Kind kind, String change) throws Exception {
    String user = "user" + USERS.incrementAndGet();
    Users.add(root, user, "READWRITE");
    Channel asUser = login(channel, user);
    root.put(LEFT, Bytes.utf8("before")).join();
    CompletableFuture<Void> locked = new CompletableFuture<>();
    CompletableFuture<Void> release = new CompletableFuture<>();
    try (QuorateClient holder = QuorateClient.open(asRoot(cluster)
        .withTransactions(TransactionLimits.defaults().withLockTtl(TIMEOUT))
        .withCommitSteps(step -> {
          if (step instanceof CommitStep.RequestRevision) {
            locked.complete(null);
            release.join();
          }
          return true;
        }))) {
      try {
        CompletableFuture<?> held =
            holder.txn().then(TxnOp.put(LEFT, HOLDER), TxnOp.put(RIGHT, HOLDER)).commit();
        locked.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        long conflicts = lockConflicts();
        Future<?> response = send(kind, KVGrpc.newFutureStub(asUser).withDeadlineAfter(TIMEOUT));
        Awaitility.await().atMost(TIMEOUT).until(() -> lockConflicts() > conflicts);
        Users.administer(root, change.formatted(user));
        release.complete(null);
        held.join();
        Awaitility.await().atMost(TIMEOUT).until(response::isDone);
        return response;
      } finally {
        release.complete(null);
      }
    }
  }

  private static long lockConflicts() {
    return METERS.find("quorate.store.request.duration").tag("result", "LOCKED").timers().stream()
        .mapToLong(Timer::count)
        .sum();
  }

  private static Channel login(Channel channel, String user) {
    Metadata headers = new Metadata();
    headers.put(
        Callers.TOKEN,
        AuthGrpc.newBlockingStub(channel)
            .authenticate(AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword("secret")
                .build())
            .getToken());
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static Future<?> send(Kind kind, KVGrpc.KVFutureStub kv) {
    return switch (kind) {
      case PUT -> kv.put(put(LEFT).getRequestPut());
      case TXN_OVER_REGIONS ->
        kv.txn(
            TxnRequest.newBuilder().addSuccess(put(LEFT)).addSuccess(put(RIGHT)).build());
      case DELETION_OVER_REGIONS ->
        kv.deleteRange(DeleteRangeRequest.newBuilder()
            .setKey(LEFT.toByteString())
            .setRangeEnd(RIGHT.next().toByteString())
            .build());
      case TXN_THAT_ONLY_READS ->
        kv.txn(TxnRequest.newBuilder()
            .addCompare(Compare.newBuilder()
                .setKey(LEFT.toByteString())
                .setTarget(Compare.CompareTarget.VALUE)
                .setValue(ByteString.copyFromUtf8("before")))
            .addSuccess(put(LEFT))
            .addFailure(RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(LEFT.toByteString())))
            .build());
    };
  }

  private static RequestOp put(Bytes key) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder()
            .setKey(key.toByteString())
            .setValue(ByteString.copyFromUtf8("late")))
        .build();
  }
}
