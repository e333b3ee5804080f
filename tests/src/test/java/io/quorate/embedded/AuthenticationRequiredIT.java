package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.auth.AuthError;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementNode;
import io.quorate.placement.node.PlacementParts;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.LeadersRequest;
import io.quorate.proto.StoreServiceGrpc;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.testing.GrpcMethods;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls every method of every service on every port without a token or with an invalid one, while
 * authentication is enabled. Only the expected methods may respond. This also detects new methods
 * without a permission check. The native protocol's request stream and its watches check each
 * message, which {@code EtcdAuthIT} tests.
 */
class AuthenticationRequiredIT {
  private static final long TIMEOUT_SECONDS = 60;

  private static final RawMessages RAW = new RawMessages();

  private static final List<MethodDescriptor<?, ?>> METHODS = GrpcMethods.ALL;

  private static EmbeddedCluster cluster;

  @BeforeAll
  static void enable() {
    cluster = EmbeddedCluster.builder()
        .pds(1)
        .stores(1)
        .clusterKey(ClusterKey.random())
        .start();
    administer(call ->
        call.setUserAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret")));
    administer(call ->
        call.setGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")));
    administer(call -> call.setEnable(AuthEnableRequest.getDefaultInstance()));
  }

  private static void administer(Consumer<AdministerRequest.Builder> change) {
    AdministerRequest.Builder request = AdministerRequest.newBuilder();
    change.accept(request);
    assertThat(cluster
            .client()
            .placement()
            .auth()
            .administer(request.build())
            .join()
            .getRefusal())
        .isEmpty();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /**
   * Returns the names of the methods that a port serves and that did not reject the call for
   * missing authentication.
   */
  private static Set<String> open(String address, @Nullable String token) throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(address).usePlaintext().build();
    Set<String> open = new TreeSet<>();
    try {
      for (MethodDescriptor<?, ?> method : METHODS) {
        Status status = ended(channel, method, token);
        if (!isUnknownMethod(status) && !isRefusal(status)) {
          open.add(method.getFullMethodName() + ": " + status.getCode());
        }
      }
    } finally {
      channel.shutdownNow();
    }
    return open;
  }

  private static boolean isUnknownMethod(Status status) {
    return String.valueOf(status.getDescription()).startsWith("Method not found");
  }

  /** Otherwise the other tests would not call it. */
  @Test
  void everyMethodIsServedOnAPort() throws Exception {
    Set<String> unserved = METHODS.stream()
        .map(MethodDescriptor::getFullMethodName)
        .collect(Collectors.toCollection(TreeSet::new));
    assertThat(unserved).contains("quorate.RecoveryAdmin/GiveUpStores", "etcdserverpb.KV/Range");
    for (String address :
        List.of(cluster.pdAddress(1), cluster.storePeerAddress(1), cluster.storeAddress(1))) {
      ManagedChannel channel =
          NettyChannelBuilder.forTarget(address).usePlaintext().build();
      try {
        for (MethodDescriptor<?, ?> method : METHODS) {
          if (!isUnknownMethod(ended(channel, method, null))) {
            unserved.remove(method.getFullMethodName());
          }
        }
      } finally {
        channel.shutdownNow();
      }
    }
    // Only `quorate server run` serves these, to form a cluster. ServersIT tests its port.
    assertThat(unserved)
        .containsExactly("quorate.ServerDiscovery/CallBack", "quorate.ServerDiscovery/Describe");
  }

  private static boolean isRefusal(Status status) {
    return status.getCode() == Status.Code.UNAUTHENTICATED
        || status.getCode() == Status.Code.PERMISSION_DENIED
        || AuthError.USER_EMPTY.text().equals(status.getDescription());
  }

  /** Returns the status of a call with an empty message. */
  private static Status ended(
      ManagedChannel channel, MethodDescriptor<?, ?> method, @Nullable String token)
      throws Exception {
    MethodDescriptor<byte[], byte[]> raw = MethodDescriptor.<byte[], byte[]>newBuilder()
        .setType(method.getType())
        .setFullMethodName(method.getFullMethodName())
        .setRequestMarshaller(RAW)
        .setResponseMarshaller(RAW)
        .build();
    CompletableFuture<Status> closed = new CompletableFuture<>();
    ClientCall<byte[], byte[]> call = channel.newCall(
        raw, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    // A stream of etcd's watches never ends by itself. A request that is no protobuf message ends
    // it.
    byte[] message =
        method.getFullMethodName().equals(WatchGrpc.getWatchMethod().getFullMethodName())
            ? new byte[] {-1}
            : new byte[0];
    Metadata headers = new Metadata();
    if (token != null) {
      headers.put(Callers.TOKEN, token);
    }
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            closed.complete(status);
          }
        },
        headers);
    call.request(2);
    call.sendMessage(message);
    call.halfClose();
    return closed.get(2 * TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * Only the member list and the login are open. Administer checks the requested operation. Here
   * the request is empty, and the response contains the rejection.
   */
  @Test
  void placementDrivers() throws Exception {
    for (String token : new @Nullable String[] {null, "none", foreign()}) {
      assertThat(open(cluster.pdAddress(1), token))
          .containsExactly(
              "quorate.AuthPlacement/Administer: OK",
              "quorate.AuthPlacement/LogIn: OK",
              "quorate.PlacementService/Members: OK");
    }
  }

  /** Returns a token signed with the key of another cluster. */
  private static String foreign() {
    return Callers.systemToken(ClusterKey.random());
  }

  @Test
  void portsForStores() throws Exception {
    for (String token : new @Nullable String[] {null, "none", foreign()}) {
      assertThat(open(cluster.storePeerAddress(1), token)).isEmpty();
    }
  }

  /**
   * etcd also answers its methods here without authentication, and PD its member list. The three
   * streams of watches and requests check each message instead of the call.
   */
  @Test
  void portsForClients() throws Exception {
    for (String token : new @Nullable String[] {null, "none", foreign()}) {
      assertThat(open(cluster.storeAddress(1), token))
          .containsExactly(
              "etcdserverpb.Auth/AuthStatus: OK",
              "etcdserverpb.Auth/Authenticate: INVALID_ARGUMENT",
              "etcdserverpb.Watch/Watch: UNKNOWN",
              "grpc.health.v1.Health/Check: OK",
              "grpc.health.v1.Health/Watch: UNIMPLEMENTED",
              "quorate.PlacementService/Members: OK",
              "quorate.StoreService/Exchange: OK",
              "quorate.StoreService/Leaders: FAILED_PRECONDITION",
              "quorate.WatchService/Watch: FAILED_PRECONDITION");
    }
  }

  /**
   * The empty message of the other tests fails for its envelope, before the check of the caller.
   */
  @Test
  void onlyAnAuthenticatedCallerLearnsTheLeadersOfRegions() {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(cluster.storeAddress(1)).usePlaintext().build();
    try {
      long clusterId =
          cluster.client().placement().awaitMembers().join().getEnvelope().getClusterId();
      LeadersRequest.Builder request = LeadersRequest.newBuilder()
          .setEnvelope(Wire.clientEnvelope(clusterId, 1, new StoreId(1)));
      assertThat(store(channel, null).leaders(request.build()).getLeadersList()).isEmpty();
      LongStream.rangeClosed(1, 1000).forEach(request::addRegionIds);
      for (String token : new @Nullable String[] {null, "none", foreign()}) {
        assertThatThrownBy(() -> store(channel, token).leaders(request.build()))
            .matches(failure -> isRefusal(Status.fromThrowable(failure)));
      }
      String login = AuthGrpc.newBlockingStub(channel)
          .authenticate(AuthenticateRequest.newBuilder()
              .setName("root")
              .setPassword("secret")
              .build())
          .getToken();
      assertThat(store(channel, login).leaders(request.build()).getLeadersList())
          .isNotEmpty();
    } finally {
      channel.shutdownNow();
    }
  }

  private static StoreServiceGrpc.StoreServiceBlockingStub store(
      ManagedChannel channel, @Nullable String token) {
    Metadata headers = new Metadata();
    if (token != null) {
      headers.put(Callers.TOKEN, token);
    }
    return StoreServiceGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * A store without the cluster key cannot authenticate requests. It must stop when the placement
   * drivers have a key.
   */
  @Test
  void aStoreWithoutTheKeyStopsOnceTheDriversHaveOne(@TempDir Path directory) throws Exception {
    try (EmbeddedCluster keyless =
        EmbeddedCluster.builder().pds(1).stores(1).dataDir(directory).start()) {
      keyless.stopPd(1);
      try (var _ = PlacementNode.start(
          PlacementConfig.defaults(directory.resolve("pd-1")).withListen(keyless.pdAddress(1)),
          PlacementParts.plaintext(new SimpleMeterRegistry(), Optional.of(ClusterKey.random())))) {
        assertThat(keyless.store(1).orElseThrow().failure().get(TIMEOUT_SECONDS, TimeUnit.SECONDS))
            .contains("--cluster-key");
      }
    }
  }
}
