package io.quorate.embedded;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.QuorateClient;
import io.quorate.concurrent.Termination;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthStatusRequest;
import io.quorate.proto.etcd.AuthenticateRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * A cluster with authentication for tests of namespaces. Every namespace has a user root with the
 * password secret.
 */
final class NamespaceCluster implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  final ClusterKey key = ClusterKey.random();
  final EmbeddedCluster processes;
  final QuorateClient operator;
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  NamespaceCluster(int stores) throws Exception {
    processes = EmbeddedCluster.builder()
        .stores(stores)
        .splitKeys("m")
        .clusterKey(key)
        .configureStores(
            config -> config.withHeartbeats(Duration.ofMillis(200), Duration.ofSeconds(1)))
        .start();
    open.push(processes);
    Users.addRoot(processes);
    Users.enable(processes);
    operator = client(config("root"));
  }

  static ConditionFactory eventually() {
    return Awaitility.await().atMost(TIMEOUT).pollInSameThread();
  }

  ClientConfig config(String user) {
    return ClientConfig.of(processes.pdAddresses())
        .withTimeouts(TIMEOUT, Duration.ofSeconds(10))
        .withCredentials(Credentials.user(user, "secret"));
  }

  QuorateClient client(ClientConfig config) {
    QuorateClient client = QuorateClient.open(config);
    open.push(client);
    return client;
  }

  /** Creates a namespace, and returns a client of its root. */
  QuorateClient create(String name, NamespaceSettings.Builder settings, String... splitKeys)
      throws Exception {
    operator.namespaces().create(name, settings.build()).join();
    try (QuorateClient own = operator.namespace(name)) {
      Users.administer(own, "user_add {name: 'root' password: 'secret'}");
      Users.administer(own, "grant_role {user: 'root' role: 'root'}");
      split(own, splitKeys);
    }
    return client(config(name + "/root"));
  }

  static void split(QuorateClient client, String... keys) {
    eventually()
        .pollDelay(Duration.ZERO)
        .ignoreException(CompletionException.class)
        .until(() -> {
          if (client.placement().listRegions().join().size() > keys.length) {
            return true;
          }
          client.placement().admin().split(SplitKeys.of(List.of(keys)), false).join();
          return false;
        });
  }

  /** Returns a channel to the port of a namespace, as soon as that serves. */
  Channel port(int port) {
    ManagedChannel channel = channel("127.0.0.1:" + port);
    awaitServing(channel);
    return channel;
  }

  static void awaitServing(Channel channel) {
    eventually()
        .ignoreException(StatusRuntimeException.class)
        .until(() -> AuthGrpc.newBlockingStub(channel)
            .authStatus(AuthStatusRequest.getDefaultInstance())
            .hasHeader());
  }

  ManagedChannel channel(String address) {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(address).usePlaintext().build();
    open.push(channel::shutdownNow);
    return channel;
  }

  /** Logs in by etcd's API. */
  Metadata login(String user) {
    Metadata headers = new Metadata();
    headers.put(
        Callers.TOKEN,
        AuthGrpc.newBlockingStub(channel(processes.storeAddress(1)))
            .authenticate(AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword("secret")
                .build())
            .getToken());
    return headers;
  }

  static Channel with(Metadata headers, Channel channel) {
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Override
  public void close() {
    Termination.closeAll(open);
  }
}
