package io.quorate.datamove;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.auth.ClusterKey;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.testing.AwkwardData;
import java.time.Duration;

/** A cluster of one store with a cluster key, and its data through etcd's API. */
public final class TestCluster implements AutoCloseable {
  public static final Duration TIMEOUT = Duration.ofMinutes(2);

  /**
   * The raised request limit of the store. {@code -Dquorate.test.request-bytes=10485760} tries a
   * higher one.
   */
  public static final int REQUEST_BYTES = Integer.getInteger("quorate.test.request-bytes", 3 << 20);

  public final EmbeddedCluster processes;
  public final AwkwardData data;
  private final ManagedChannel channel;

  private TestCluster(EmbeddedCluster processes) {
    this.processes = processes;
    this.channel = Grpc.newChannelBuilder(
            processes.storeAddress(1), InsecureChannelCredentials.create())
        .build();
    this.data = new AwkwardData(channel);
  }

  public static EmbeddedCluster.Builder oneStore() {
    return EmbeddedCluster.builder()
        .stores(1)
        .configureStores(config -> config.withBounds(
            config.cacheBytes(), config.limits().withRequestBytes(REQUEST_BYTES)));
  }

  public static TestCluster start() {
    return new TestCluster(oneStore()
        .clusterKey(ClusterKey.random())
        .splitKeys(AwkwardData.SPLIT_KEYS.toArray(String[]::new))
        .start());
  }

  /** Returns a client with all permissions. */
  public QuorateClient client() {
    return processes.client();
  }

  /**
   * Checks that the cluster refuses anonymous clients, and that the user has the same password and
   * rights.
   */
  public void assertClosed() {
    assertThatThrownBy(() -> new AwkwardData(channel).has("small/1"))
        .hasMessageContaining("user name is empty");
    AwkwardData user = new AwkwardData(channel).logIn(AwkwardData.USER, AwkwardData.PASSWORD);
    assertThat(user.has("leased/1")).isTrue();
    assertThatThrownBy(() -> user.has("small/1")).hasMessageContaining("permission denied");
  }

  /**
   * Checks as root that the cluster has the content, and that the lease in its last seconds expires
   * here, too.
   */
  public void assertHas(AwkwardData.Content expected) {
    assertClosed();
    assertThat(data.logIn("root", AwkwardData.ROOT_PASSWORD).read()).isEqualTo(expected);
    await().atMost(TIMEOUT).until(() -> !data.has(AwkwardData.EXPIRING_KEY));
  }

  @Override
  public void close() {
    channel.shutdownNow();
    processes.close();
  }
}
