package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.Bytes;
import io.quorate.store.StoreStartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that has kept its identity and lost its database must not vote again. */
class LostDatabaseIT {
  private static final Bytes KEY = Bytes.utf8("key");

  @TempDir
  private Path directory;

  @Test
  void storeStartsOnlyAfterItsDatabaseIsBack() throws Exception {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(1)
        .dataDir(directory.resolve("cluster"))
        .start()) {
      cluster.client().blocking().put(KEY, Bytes.utf8("value"));
      Path database = Engines.of(cluster, 1).database().directory();
      cluster.stopStore(1);
      Path away = Files.move(database, directory.resolve("away"));

      assertRefused(cluster);
      // The first refusal must not have created a database.
      assertRefused(cluster);

      Files.move(away, database, StandardCopyOption.REPLACE_EXISTING);
      cluster.startStore(1);
      assertThat(cluster.client().blocking().get(KEY)).isPresent();
    }
  }

  private static void assertRefused(EmbeddedCluster cluster) {
    assertThatThrownBy(() -> cluster.startStore(1))
        .isInstanceOf(StoreStartException.class)
        .hasMessageContaining("is missing")
        .hasMessageContaining("move the directory aside");
  }
}
