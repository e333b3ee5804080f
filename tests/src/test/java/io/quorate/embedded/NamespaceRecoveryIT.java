package io.quorate.embedded;

import static io.quorate.embedded.NamespaceCluster.TIMEOUT;
import static io.quorate.embedded.NamespaceCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.auth.ClusterKey;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.QuorateClient;
import io.quorate.file.Directories;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RebuildRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NamespaceRecoveryIT {
  private static final Bytes KEY = Bytes.utf8("k");

  private static QuorateClient client(EmbeddedCluster cluster) {
    return QuorateClient.open(
        ClientConfig.of(cluster.pdAddresses()).withTimeouts(TIMEOUT, Duration.ofSeconds(10)));
  }

  @Test
  void aNamespaceKeepsItsKeysAndStaysClosedWhenThePlacementDataIsLost(@TempDir Path directory) {
    AtomicReference<String> rebuild = new AtomicReference<>("");
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .pds(1)
        .stores(1)
        .clusterKey(ClusterKey.random())
        .dataDir(directory)
        .configurePds(config -> config.withRebuild(String.valueOf(rebuild.get())))
        .start()) {
      try (QuorateClient before = client(cluster)) {
        before.namespaces().create("shop").join();
        before.namespace("shop").blocking().put(KEY, KEY);
      }
      cluster.stopPd(1);
      Directories.delete(directory.resolve("pd-1"));
      rebuild.set("first");
      cluster.startPd(1);
      eventually().ignoreException(CompletionException.class).until(() -> {
        try (QuorateClient during = client(cluster)) {
          return during
              .placement()
              .recovery()
              .rebuild(RebuildRequest.newBuilder()
                  .setFinish(true)
                  .setRootPassword("new")
                  .build())
              .join()
              .getFinished();
        }
      });

      try (QuorateClient anonymous = client(cluster)) {
        assertThatThrownBy(() -> anonymous.blocking().get(KEY))
            .hasMessageContaining("user name is empty");
        assertThatThrownBy(() -> anonymous.namespace("recovered-1").blocking().get(KEY))
            .isInstanceOf(RuntimeException.class);
      }
      try (QuorateClient after = QuorateClient.open(ClientConfig.of(cluster.pdAddresses())
          .withTimeouts(TIMEOUT, Duration.ofSeconds(10))
          .withCredentials(Credentials.user("root", "new")))) {
        after.namespaces().create("shop").join();
        assertThat(after.namespace("shop").blocking().count(KeyRange.ALL)).isZero();
        assertThat(after.blocking().count(KeyRange.ALL)).isZero();
        assertThat(after.namespace("recovered-1").blocking().count(KeyRange.ALL))
            .isOne();
      }
    }
  }
}
