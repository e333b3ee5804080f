package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.MemoryBudget;
import io.quorate.raft.storage.RaftDatabaseConfig;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the database of a running store uses the sizes of its memory budget. */
class StoreMemoryIT {
  private static final long MB = 1 << 20;

  @ParameterizedTest
  @CsvSource({"384, 67", "4096, 1190"})
  void databaseFollowsFromTheBudget(long total, long cache) {
    RaftDatabaseConfig database =
        RaftDatabaseConfig.within(MemoryBudget.ofStore(total * MB), 2, 10_000);
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(1)
        .configureStores(config -> config.withDatabase(database))
        .start()) {
      assertThat(Engines.of(cluster, 1).database().properties())
          .containsEntry("rocksdb.block-cache-capacity", cache * MB);
    }
  }
}
