package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.QuorateClient;
import io.quorate.concurrent.Termination;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.store.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A cluster with authentication for {@link TenantScenario}. Every user has the same password.
 * Thread-safe.
 */
final class TenantCluster implements AutoCloseable {
  static final String PASSWORD = "secret";

  /** Limit for what a tenant may expect whatever its neighbours do. */
  static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("model.tenant.seconds", 60));

  final EmbeddedCluster processes;
  final QuorateClient operator;
  private final Deque<AutoCloseable> open = new ConcurrentLinkedDeque<>();
  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

  /** Starts a cluster in which authentication is not enabled yet. */
  TenantCluster(ClusterKey key, Path directory) {
    processes = EmbeddedCluster.builder()
        .stores(1)
        .dataDir(directory)
        .clusterKey(key)
        .configureStores(
            config -> config.withHeartbeats(Duration.ofMillis(200), Duration.ofSeconds(1)))
        .start();
    open.push(processes);
    operator = client(config().withCredentials(Credentials.user("root", PASSWORD)));
  }

  ClientConfig config() {
    return ClientConfig.of(processes.pdAddresses()).withTimeouts(TIMEOUT, Duration.ofSeconds(10));
  }

  QuorateClient client(ClientConfig config) {
    QuorateClient client = QuorateClient.open(config);
    open.push(client);
    return client;
  }

  /** @param user {@code NAMESPACE/USER} */
  QuorateClient clientOf(String user) {
    return client(config().withCredentials(Credentials.user(user, PASSWORD)));
  }

  /** Sends calls of the Auth service, given in protobuf's text format. */
  static void administer(QuorateClient client, String... calls) {
    for (String call : calls) {
      try {
        var _ = client
            .placement()
            .auth()
            .administer(TextFormat.parse(call, AdministerRequest.class))
            .join();
      } catch (TextFormat.ParseException e) {
        throw new IllegalArgumentException(call, e);
      }
    }
  }

  /**
   * Sends calls that do not depend on each other at the same time, since each waits until all
   * processes know of it.
   */
  static void administerAtOnce(QuorateClient client, String... calls) {
    Stream.of(calls)
        .map(call -> CompletableFuture.runAsync(
            () -> administer(client, call), task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  static String addUser(String name) {
    return "user_add {name: '%s' password: '%s'}".formatted(name, PASSWORD);
  }

  ManagedChannel channel(String address) {
    return channels.computeIfAbsent(address, any -> {
      ManagedChannel channel =
          Grpc.newChannelBuilder(address, InsecureChannelCredentials.create()).build();
      open.push(channel::shutdownNow);
      return channel;
    });
  }

  ManagedChannel shared() {
    return channel(processes.storeAddress(1));
  }

  /** Logs in by etcd's API, and returns the headers with the token. */
  Metadata login(String user, Duration timeout) {
    Metadata headers = new Metadata();
    headers.put(
        Callers.TOKEN,
        AuthGrpc.newBlockingStub(shared())
            .withWaitForReady()
            .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .authenticate(AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(PASSWORD)
                .build())
            .getToken());
    return headers;
  }

  void assertHealthy() {
    StoreNode store = processes.store(1).orElseThrow();
    assertThat(store.failure().getNow("")).as("failure of the store").isEmpty();
    assertThat(store.engine().failures()).as("stopped replicas").isEmpty();
  }

  @Override
  public void close() {
    Termination.closeAll(open);
  }
}
