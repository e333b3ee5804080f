package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.auth.Principal;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.DeleteOptions;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AdministerResponse;
import io.quorate.proto.AuthPlacementGrpc;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.etcd.AuthDisableRequest;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleDeleteRequest;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthRoleListRequest;
import io.quorate.proto.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.proto.etcd.AuthStatusRequest;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.AuthUserDeleteRequest;
import io.quorate.proto.etcd.AuthUserGetRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthUserListRequest;
import io.quorate.proto.etcd.AuthUserRevokeRoleRequest;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.auth.Permission;
import io.quorate.testing.ReceivedResponses;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests users and roles with three stores and two regions, over etcd's API, its JSON API and the
 * native protocol.
 */
class EtcdAuthIT {
  private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";
  private static final String ANONYMOUS = "INVALID_ARGUMENT: etcdserver: user name is empty";
  private static final String NO_TOKEN = "UNAUTHENTICATED: etcdserver: invalid auth token";
  private static final String WRONG =
      "INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password";
  private static final Duration BRIEF = Duration.ofSeconds(5);

  private static final AtomicBoolean USERS_MAY_COMPACT = new AtomicBoolean();

  private static EmbeddedCluster cluster;
  private static ManagedChannel first;
  private static ManagedChannel second;

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder()
        .pds(1)
        .splitKeys("m")
        .clusterKey(ClusterKey.random())
        .configurePds(config ->
            config.withHistory(config.history().withUsersMayCompact(USERS_MAY_COMPACT.get())))
        .start();
    first =
        NettyChannelBuilder.forTarget(cluster.storeAddress(1)).usePlaintext().build();
    second =
        NettyChannelBuilder.forTarget(cluster.storeAddress(2)).usePlaintext().build();
  }

  @AfterAll
  static void stop() {
    first.shutdownNow();
    second.shutdownNow();
    cluster.close();
  }

  @Test
  void withoutAKeyAuthenticationIsOffAndCannotBeEnabled() {
    try (EmbeddedCluster keyless = EmbeddedCluster.builder().pds(1).stores(1).start()) {
      ManagedChannel channel =
          NettyChannelBuilder.forTarget(keyless.storeAddress(1)).usePlaintext().build();
      AuthGrpc.AuthBlockingStub auth = auth(channel);
      addUser(auth, "root", "r00t");
      auth.userGrantRole(
          AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      assertThatThrownBy(() -> auth.authEnable(AuthEnableRequest.getDefaultInstance()))
          .hasMessageContaining("FAILED_PRECONDITION")
          .hasMessageContaining("--cluster-key");
      assertThat(auth.authStatus(AuthStatusRequest.getDefaultInstance()).getEnabled())
          .isFalse();
      KVGrpc.newBlockingStub(channel)
          .put(PutRequest.newBuilder().setKey(utf8("k")).build());
      channel.shutdownNow();
    }
  }

  @Test
  void retryOfEnableSucceedsWithoutALoginAndGrantsNothing() {
    auth(as(first, "root", "r00t")).authDisable(AuthDisableRequest.getDefaultInstance());
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(cluster.pdAddress(1)).usePlaintext().build();
    try {
      AuthPlacementGrpc.AuthPlacementBlockingStub pd = AuthPlacementGrpc.newBlockingStub(channel);
      AdministerRequest.Builder call = AdministerRequest.newBuilder()
          .setNonce(7)
          .setEnable(AuthEnableRequest.getDefaultInstance());
      call.getEnvelopeBuilder()
          .setFeatureLevel(Protocol.FEATURE_LEVEL_MAX)
          .setClusterId(auth(first)
              .authStatus(AuthStatusRequest.getDefaultInstance())
              .getHeader()
              .getClusterId());
      AdministerResponse enabled = pd.administer(call.build());

      assertThat(enabled.getEnabled()).isTrue();
      assertThat(pd.administer(call.build())).isEqualTo(enabled);
      assertThat(pd.administer(
              call.setDisable(AuthDisableRequest.getDefaultInstance()).build()))
          .isEqualTo(enabled);
      assertThat(pd.administer(
                  call.setUserList(AuthUserListRequest.getDefaultInstance()).build())
              .getRefusal())
          .contains("user name is empty");
    } finally {
      channel.shutdownNow();
    }
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static AuthGrpc.AuthBlockingStub auth(Channel channel) {
    return AuthGrpc.newBlockingStub(channel);
  }

  /**
   * Creates root and the user alice, who may read keys that begin with a/ and write keys that begin
   * with a/w.
   */
  @BeforeEach
  void enable() {
    AuthGrpc.AuthBlockingStub auth = auth(first);
    addUser(auth, "root", "r00t");
    auth.userGrantRole(
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    addUser(auth, "alice", "secret");
    auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("some").build());
    grant(auth, Permission.Type.READ, "a/", "a0");
    grant(auth, Permission.Type.WRITE, "a/w", "a/x");
    auth.userGrantRole(
        AuthUserGrantRoleRequest.newBuilder().setUser("alice").setRole("some").build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  @AfterEach
  void disable() {
    AuthGrpc.AuthBlockingStub root = auth(as(first, "root", "r00t"));
    root.authDisable(AuthDisableRequest.getDefaultInstance());
    AuthGrpc.AuthBlockingStub auth = auth(first);
    auth.userList(AuthUserListRequest.getDefaultInstance())
        .getUsersList()
        .forEach(user ->
            auth.userDelete(AuthUserDeleteRequest.newBuilder().setName(user).build()));
    auth.roleList(AuthRoleListRequest.getDefaultInstance())
        .getRolesList()
        .forEach(role ->
            auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(role).build()));
    KVGrpc.newBlockingStub(first)
        .deleteRange(DeleteRangeRequest.newBuilder()
            .setKey(utf8("a/"))
            .setRangeEnd(utf8("c"))
            .build());
  }

  private static void addUser(AuthGrpc.AuthBlockingStub auth, String name, String password) {
    auth.userAdd(
        AuthUserAddRequest.newBuilder().setName(name).setPassword(password).build());
  }

  private static void grant(
      AuthGrpc.AuthBlockingStub auth, Permission.Type type, String key, String end) {
    auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
        .setName("some")
        .setPerm(Permission.newBuilder().setPermType(type).setKey(utf8(key)).setRangeEnd(utf8(end)))
        .build());
  }

  private static String token(Channel channel, String name, String password) {
    return auth(channel)
        .authenticate(
            AuthenticateRequest.newBuilder().setName(name).setPassword(password).build())
        .getToken();
  }

  private static Channel with(Channel channel, String token) {
    Metadata headers = new Metadata();
    headers.put(Callers.TOKEN, token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static Channel as(Channel channel, String name, String password) {
    return with(channel, token(channel, name, password));
  }

  private static void put(Channel channel, String key) {
    var _ = KVGrpc.newBlockingStub(channel)
        .put(PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8("v")).build());
  }

  private static long count(Channel channel, String key, String end) {
    return KVGrpc.newBlockingStub(channel)
        .range(
            RangeRequest.newBuilder().setKey(utf8(key)).setRangeEnd(utf8(end)).build())
        .getCount();
  }

  private static void refused(ThrowingCallable call, String reason) {
    assertThatThrownBy(call).hasMessage(reason);
  }

  @Test
  void missingOrWrongCredentialsAreRefused() {
    refused(() -> put(first, "a/w1"), ANONYMOUS);
    refused(() -> count(second, "a/", "a0"), ANONYMOUS);
    refused(() -> put(with(first, "forged.token.x"), "a/w1"), NO_TOKEN);
    String foreign = ClusterKey.random().sign(Principal.SYSTEM, Callers.now() + 600);
    refused(() -> put(with(first, foreign), "a/w1"), NO_TOKEN);
    refused(() -> token(first, "alice", "wrong"), WRONG);
    refused(() -> token(first, "nobody", "secret"), WRONG);
    assertThat(auth(second).authStatus(AuthStatusRequest.getDefaultInstance()).getEnabled())
        .isTrue();
  }

  @Test
  void loginGrantsTheUsersRolesOnEveryStore() {
    String token = token(first, "alice", "secret");
    for (Channel store : new Channel[] {with(first, token), with(second, token)}) {
      put(store, "a/w1");
      assertThat(count(store, "a/", "a0")).isEqualTo(1);
      refused(() -> put(store, "a/r1"), DENIED);
      refused(() -> put(store, "n/other-region"), DENIED);
      refused(() -> count(store, "a/", "b"), DENIED);
      refused(() -> count(store, "\0", "\0"), DENIED);
      refused(
          () -> KVGrpc.newBlockingStub(store)
              .deleteRange(DeleteRangeRequest.newBuilder()
                  .setKey(utf8("a/"))
                  .setRangeEnd(utf8("a0"))
                  .build()),
          DENIED);
    }
  }

  @Test
  void aTransactionNeedsBothBranches() {
    Channel alice = as(first, "alice", "secret");
    TxnRequest txn = TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder().setKey(utf8("a/w1")).setTarget(Compare.CompareTarget.VERSION))
        .addSuccess(RequestOp.newBuilder()
            .setRequestPut(PutRequest.newBuilder().setKey(utf8("a/w1")).setValue(utf8("1"))))
        .build();
    assertThat(KVGrpc.newBlockingStub(alice).txn(txn).getSucceeded()).isTrue();
    TxnRequest other = txn.toBuilder()
        .addFailure(RequestOp.newBuilder()
            .setRequestPut(PutRequest.newBuilder().setKey(utf8("b")).setValue(utf8("1"))))
        .build();
    refused(() -> KVGrpc.newBlockingStub(alice).txn(other), DENIED);
    TxnRequest compare = txn.toBuilder()
        .addCompare(Compare.newBuilder().setKey(utf8("b")).setTarget(Compare.CompareTarget.VERSION))
        .build();
    refused(() -> KVGrpc.newBlockingStub(alice).txn(compare), DENIED);
  }

  @Test
  void refusedWatchKeepsItsStreamOpen() throws Exception {
    ReceivedResponses<WatchResponse> received = new ReceivedResponses<>();
    StreamObserver<WatchRequest> stream =
        WatchGrpc.newStub(as(first, "alice", "secret")).watch(received);
    stream.onNext(create("b"));
    WatchResponse refused = received.next();
    assertThat(refused.getCreated()).isTrue();
    assertThat(refused.getCanceled()).isTrue();
    assertThat(refused.getWatchId()).isEqualTo(-1);
    assertThat(refused.getCancelReason())
        .isEqualTo("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
    stream.onNext(create("a/w7"));
    assertThat(received.next().getCanceled()).isFalse();
    stream.onCompleted();
  }

  private static WatchRequest create(String key) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(utf8(key)))
        .build();
  }

  @Test
  void changesHoldAtOnce() {
    Channel alice = as(second, "alice", "secret");
    AuthGrpc.AuthBlockingStub root = auth(as(first, "root", "r00t"));
    for (int i = 0; i < 5; i++) {
      put(alice, "a/w1");
      root.roleRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
          .setRole("some")
          .setKey(utf8("a/w"))
          .setRangeEnd(utf8("a/x"))
          .build());
      refused(() -> put(alice, "a/w1"), DENIED);
      grant(root, Permission.Type.WRITE, "a/w", "a/x");
    }
    root.userChangePassword(AuthUserChangePasswordRequest.newBuilder()
        .setName("alice")
        .setPassword("other")
        .build());
    refused(() -> put(alice, "a/w1"), NO_TOKEN);
    Channel again = as(second, "alice", "other");
    put(again, "a/w1");
    root.userRevokeRole(
        AuthUserRevokeRoleRequest.newBuilder().setName("alice").setRole("some").build());
    refused(() -> put(again, "a/w1"), DENIED);
    root.userDelete(AuthUserDeleteRequest.newBuilder().setName("alice").build());
    refused(() -> put(again, "a/w1"), NO_TOKEN);
  }

  @Test
  void revokingALeaseRequiresWriteAccessToItsKeys() {
    Channel root = as(first, "root", "r00t");
    Channel alice = as(first, "alice", "secret");
    long lease = LeaseGrpc.newBlockingStub(alice)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
        .getID();
    for (String key : new String[] {"a/w1", "b/roots"}) {
      var _ = KVGrpc.newBlockingStub(root)
          .put(PutRequest.newBuilder().setKey(utf8(key)).setLease(lease).build());
    }
    LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
    refused(() -> LeaseGrpc.newBlockingStub(alice).leaseRevoke(revoke), DENIED);
    try (QuorateClient direct = nativeClient("alice", "secret")) {
      assertThatThrownBy(() -> direct.leases().revoke(lease).join())
          .hasRootCauseMessage(
              "etcdserver: permission denied: user alice lacks the permission for a key of the lease");
    }
    var _ = LeaseGrpc.newBlockingStub(root).leaseRevoke(revoke);
    assertThat(count(root, "b/roots", "b/roots0")).isZero();
  }

  @Test
  void leasesNeedThePermissionsForTheirKeys() throws Exception {
    Channel alice = as(first, "alice", "secret");
    try (QuorateClient root = nativeClient("root", "r00t");
        QuorateClient direct = nativeClient("alice", "secret")) {
      long own = direct.leases().grant(600).join().id();
      long readable = root.leases().grant(600).join().id();
      direct
          .put(Bytes.utf8("a/w1"), Bytes.EMPTY, PutOptions.DEFAULT.withLease(own))
          .join();
      root.put(Bytes.utf8("a/r1"), Bytes.EMPTY, PutOptions.DEFAULT.withLease(readable))
          .join();

      assertThat(keepAlive(alice, own).next().getTTL()).isPositive();
      assertThat(direct.leases().keepAliveOnce(own).join()).isPositive();
      assertThat(keepAlive(alice, readable).failure()).hasMessage(DENIED);
      denied(() -> direct.leases().keepAliveOnce(readable).join());

      // Her key on another user's lease would end that user's keep-alives.
      PutRequest attach =
          PutRequest.newBuilder().setKey(utf8("a/w2")).setLease(readable).build();
      refused(() -> KVGrpc.newBlockingStub(alice).put(attach), DENIED);
      refused(
          () -> KVGrpc.newBlockingStub(alice)
              .txn(nested(RequestOp.newBuilder().setRequestPut(attach))),
          DENIED);
      PutOptions leased = PutOptions.DEFAULT.withLease(readable);
      denied(() -> direct.put(Bytes.utf8("a/w2"), Bytes.EMPTY, leased).join());
      denied(() -> direct
          .txn()
          .then(nested(TxnOp.put(Bytes.utf8("a/w2"), Bytes.EMPTY, leased)))
          .commit()
          .join());

      LeaseLeasesRequest list = LeaseLeasesRequest.getDefaultInstance();
      assertThat(LeaseGrpc.newBlockingStub(alice).leaseLeases(list).getLeasesCount())
          .isEqualTo(2);
      assertThat(direct.leases().list().join()).containsExactlyInAnyOrder(own, readable);
      root.put(Bytes.utf8("n/other-region"), Bytes.EMPTY, leased).join();
      refused(() -> LeaseGrpc.newBlockingStub(alice).leaseLeases(list), DENIED);
      denied(() -> direct.leases().list().join());

      root.leases().revoke(own).join();
      root.leases().revoke(readable).join();
    }
  }

  private static ReceivedResponses<LeaseKeepAliveResponse> keepAlive(Channel channel, long lease) {
    ReceivedResponses<LeaseKeepAliveResponse> responses = new ReceivedResponses<>();
    StreamObserver<LeaseKeepAliveRequest> stream =
        LeaseGrpc.newStub(channel).leaseKeepAlive(responses);
    stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    stream.onCompleted();
    return responses;
  }

  /** Returns a transaction with the operation two levels down, in a branch that does not run. */
  private static TxnRequest nested(RequestOp.Builder operation) {
    RequestOp.Builder inner =
        RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addFailure(operation));
    return TxnRequest.newBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addSuccess(inner)))
        .build();
  }

  private static TxnOp nested(TxnOp operation) {
    TxnOp inner = TxnOp.txn(new Txn(List.of(), List.of(), List.of(operation)));
    return TxnOp.txn(new Txn(List.of(), List.of(inner), List.of()));
  }

  @Test
  void permissionForOneKeyOpensNoOtherKey() throws Exception {
    grant(auth(as(first, "root", "r00t")), Permission.Type.READ, "b", "");
    Channel alice = as(second, "alice", "secret");
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(alice);
    RangeRequest one = RangeRequest.newBuilder().setKey(utf8("b")).build();
    assertThat(kv.txn(nested(RequestOp.newBuilder().setRequestRange(one))).getSucceeded())
        .isTrue();
    ReceivedResponses<WatchResponse> responses = new ReceivedResponses<>();
    StreamObserver<WatchRequest> stream = WatchGrpc.newStub(alice).watch(responses);
    for (String end : List.of("\0", "b\0\0", "c")) {
      RangeRequest more = one.toBuilder().setRangeEnd(utf8(end)).build();
      refused(() -> kv.range(more), DENIED);
      refused(() -> kv.range(more.toBuilder().setCountOnly(true).build()), DENIED);
      refused(() -> kv.rangeStream(more).hasNext(), DENIED);
      refused(() -> kv.txn(nested(RequestOp.newBuilder().setRequestRange(more))), DENIED);
      TxnRequest.Builder compare = TxnRequest.newBuilder()
          .addCompare(
              io.quorate.proto.etcd.Compare.newBuilder().setKey(utf8("b")).setRangeEnd(utf8(end)));
      refused(() -> kv.txn(nested(RequestOp.newBuilder().setRequestTxn(compare))), DENIED);
      stream.onNext(WatchRequest.newBuilder()
          .setCreateRequest(
              WatchCreateRequest.newBuilder().setKey(utf8("b")).setRangeEnd(utf8(end)))
          .build());
      assertThat(responses.next().getCancelReason())
          .isEqualTo("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
    }
    stream.onCompleted();
    refused(
        () -> kv.txn(nested(
            RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(utf8("b"))))),
        DENIED);
    refused(
        () -> kv.txn(nested(RequestOp.newBuilder()
            .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(utf8("b"))))),
        DENIED);
    try (QuorateClient direct = nativeClient("alice", "secret")) {
      Bytes key = Bytes.utf8("b");
      assertThat(direct.txn().then(nested(TxnOp.get(key))).commit().join().succeeded())
          .isTrue();
      KeyRange toEnd = KeyRange.of(key, Bytes.EMPTY);
      denied(() -> direct.range(toEnd).join());
      denied(
          () -> direct.watch(toEnd, WatchOptions.DEFAULT, update -> {}).done().join());
      denied(() -> direct
          .txn()
          .then(nested(TxnOp.range(KeyRange.prefix(key), RangeOptions.DEFAULT)))
          .commit()
          .join());
      denied(
          () -> direct.txn().then(nested(TxnOp.put(key, Bytes.EMPTY))).commit().join());
    }
  }

  @Test
  void onlyRootCompactsUnlessThePlacementDriversAllowIt() {
    try (QuorateClient root = nativeClient("root", "r00t");
        QuorateClient direct = nativeClient("alice", "secret")) {
      long revision = root.put(Bytes.utf8("b"), Bytes.EMPTY).join().revision();
      CompactionRequest compact =
          CompactionRequest.newBuilder().setRevision(revision).build();
      KVGrpc.KVBlockingStub alice = KVGrpc.newBlockingStub(as(first, "alice", "secret"));
      refused(() -> alice.compact(compact), DENIED);
      assertThatThrownBy(() -> direct.compact(revision).join())
          .hasRootCauseMessage("etcdserver: permission denied");
      var _ = KVGrpc.newBlockingStub(as(first, "root", "r00t")).compact(compact);

      restartPd(/* usersMayCompact= */ true);
      try {
        long next = root.put(Bytes.utf8("b"), Bytes.EMPTY).join().revision();
        var _ = alice.compact(compact.toBuilder().setRevision(next).build());
        long last = root.put(Bytes.utf8("b"), Bytes.EMPTY).join().revision();
        direct.compact(last).join();
        assertThat(root.placement().history().show().join().getCompacted()).isEqualTo(last);
      } finally {
        restartPd(/* usersMayCompact= */ false);
      }
    }
  }

  private static void restartPd(boolean usersMayCompact) {
    cluster.stopPd(1);
    USERS_MAY_COMPACT.set(usersMayCompact);
    cluster.startPd(1);
  }

  private static QuorateClient nativeClient(String user, String password) {
    return nativeClient(user, password, Duration.ofSeconds(15), Duration.ofSeconds(5));
  }

  private static QuorateClient nativeClient(
      String user, String password, Duration operation, Duration attempt) {
    return QuorateClient.open(ClientConfig.of(cluster.pdAddresses())
        .withTimeouts(operation, attempt)
        .withCredentials(Credentials.user(user, password)));
  }

  @Test
  void nativeProtocolDoesNotBypassPermissions() {
    try (QuorateClient alice = nativeClient("alice", "secret")) {
      Bytes own = Bytes.utf8("a/w9");
      alice.put(own, Bytes.utf8("1")).join();
      assertThat(alice.get(own).join()).isPresent();
      assertThat(alice.range(KeyRange.prefix(Bytes.utf8("a/"))).join().kvs()).isNotEmpty();
      denied(() -> alice.put(Bytes.utf8("b"), Bytes.EMPTY).join());
      denied(() -> alice.get(Bytes.utf8("zz")).join());
      denied(() -> alice.range(KeyRange.ALL).join());
      denied(() -> alice
          .deleteRange(KeyRange.prefix(Bytes.utf8("a/")), DeleteOptions.DEFAULT)
          .join());
      denied(() -> alice.txn().then(TxnOp.get(Bytes.utf8("b"))).commit().join());
      denied(() -> alice.restore(alice.range(KeyRange.prefix(own)).join().kvs()).join());
      denied(() -> alice.watch(Bytes.utf8("b"), update -> {}).done().join());
      assertThatThrownBy(() -> alice.placement().admin().listSchedulers().join())
          .hasRootCauseMessage("etcdserver: permission denied");
      assertThatThrownBy(() -> alice.placement().auth().rules().join())
          .hasStackTraceContaining("only cluster processes");
    }
    try (QuorateClient anonymous = QuorateClient.open(
        ClientConfig.of(cluster.pdAddresses()).withTimeouts(BRIEF, Duration.ofSeconds(1)))) {
      assertThatThrownBy(() -> anonymous.get(Bytes.utf8("a/w9")).join())
          .hasMessageContaining("user name is empty");
    }
    // The client must fail immediately, although its timeout is one hour.
    try (QuorateClient wrong =
        nativeClient("alice", "wrong", Duration.ofHours(1), Duration.ofSeconds(5))) {
      assertThatThrownBy(
              () -> wrong.get(Bytes.utf8("a/w9")).orTimeout(1, TimeUnit.MINUTES).join())
          .hasMessageContaining("authentication failed, invalid user ID or password");
    }
    try (QuorateClient root = nativeClient("root", "r00t")) {
      root.put(Bytes.utf8("b"), Bytes.EMPTY).join();
    }
  }

  private static void denied(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> assertThat(refused.code()).isEqualTo(RefusalCode.PERMISSION_DENIED));
  }

  @Test
  void aClientThatWasThereBeforeLogsInByItself() {
    auth(as(first, "root", "r00t")).authDisable(AuthDisableRequest.getDefaultInstance());
    try (QuorateClient alice = nativeClient("alice", "secret")) {
      Bytes own = Bytes.utf8("a/w9");
      alice.put(own, Bytes.utf8("1")).join();
      auth(first).authEnable(AuthEnableRequest.getDefaultInstance());
      Awaitility.await().ignoreExceptions().until(() -> {
        alice.put(own, Bytes.utf8("2")).join();
        return true;
      });
      denied(() -> alice.put(Bytes.utf8("b"), Bytes.EMPTY).join());
    }
  }

  @Test
  void onlyRootAdministers() {
    Channel alice = as(first, "alice", "secret");
    AuthGrpc.AuthBlockingStub admin = auth(alice);
    refused(() -> addUser(admin, "bob", "x"), DENIED);
    refused(() -> admin.authDisable(AuthDisableRequest.getDefaultInstance()), DENIED);
    refused(() -> admin.userList(AuthUserListRequest.getDefaultInstance()), DENIED);
    refused(
        () -> MaintenanceGrpc.newBlockingStub(alice)
            .snapshot(SnapshotRequest.getDefaultInstance())
            .next(),
        DENIED);
    assertThat(admin
            .userGet(AuthUserGetRequest.newBuilder().setName("alice").build())
            .getRolesList())
        .containsExactly("some");
    assertThat(admin
            .roleGet(AuthRoleGetRequest.newBuilder().setRole("some").build())
            .getPermCount())
        .isEqualTo(2);
    refused(() -> auth(first).userList(AuthUserListRequest.getDefaultInstance()), ANONYMOUS);
  }

  @Test
  void theRulesForRootAndNames() {
    AuthGrpc.AuthBlockingStub root = auth(as(first, "root", "r00t"));
    String precondition = "FAILED_PRECONDITION: etcdserver: ";
    String invalid = "INVALID_ARGUMENT: etcdserver: ";
    refused(
        () -> root.userDelete(AuthUserDeleteRequest.newBuilder().setName("root").build()),
        invalid + "invalid auth management");
    refused(
        () -> root.userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
            .setName("root")
            .setRole("root")
            .build()),
        invalid + "invalid auth management");
    refused(() -> addUser(root, "alice", "x"), precondition + "user name already exists");
    refused(() -> addUser(root, "", "x"), invalid + "user name is empty");
    refused(
        () -> root.userGet(AuthUserGetRequest.newBuilder().setName("x").build()),
        precondition + "user name not found");
    refused(
        () -> root.roleAdd(AuthRoleAddRequest.newBuilder().setName("some").build()),
        precondition + "role name already exists");
    refused(
        () -> root.roleAdd(AuthRoleAddRequest.getDefaultInstance()),
        invalid + "role name is empty");
    refused(
        () -> root.roleGet(AuthRoleGetRequest.newBuilder().setRole("x").build()),
        precondition + "role name not found");
    refused(
        () -> root.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("alice").setRole("x").build()),
        precondition + "role name not found");
    refused(
        () -> root.userRevokeRole(
            AuthUserRevokeRoleRequest.newBuilder().setName("alice").setRole("x").build()),
        precondition + "role is not granted to the user");
    refused(
        () -> root.roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder().setName("some").build()),
        invalid + "permission not given");
    refused(
        () -> root.roleRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
            .setRole("some")
            .setKey(utf8("q"))
            .build()),
        precondition + "permission is not granted to the role");
  }

  @Test
  void jsonRequestsAreCheckedAlike() throws Exception {
    HttpResponse<String> anonymous = post("/v3/kv/range", "{\"key\":\"YQ==\"}", "");
    assertThat(anonymous.statusCode()).isEqualTo(400);
    assertThat(anonymous.body()).contains("etcdserver: user name is empty");
    String token = token(first, "alice", "secret");
    HttpResponse<String> denied = post("/v3/kv/range", "{\"key\":\"Yg==\"}", token);
    assertThat(denied.statusCode()).isEqualTo(403);
    assertThat(post("/v3/kv/range", "{\"key\":\"YS93\"}", token).statusCode()).isEqualTo(200);
    assertThat(post("/v3/kv/range", "{\"key\":\"YS93\"}", "none").statusCode()).isEqualTo(401);
    HttpRequest metadata = HttpRequest.newBuilder(
            URI.create("http://" + cluster.storeAddress(3) + "/v3/kv/range"))
        .header("Grpc-Metadata-Token", token)
        .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YS93\"}"))
        .build();
    assertThat(HttpClient.newHttpClient()
            .send(metadata, HttpResponse.BodyHandlers.ofString())
            .statusCode())
        .isEqualTo(200);
  }

  private static HttpResponse<String> post(String path, String body, String token)
      throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(
            URI.create("http://" + cluster.storeAddress(3) + path))
        .POST(HttpRequest.BodyPublishers.ofString(body));
    if (!token.isEmpty()) {
      request.header("Authorization", token);
    }
    return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
