package io.quorate.store.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.RegionId;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.RaftDatabaseConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

class StoreHealthTest {
  /**
   * Batch with one put into column family 99, which does not exist here. Its write therefore always
   * fails.
   */
  private static final byte[] UNWRITABLE = {
    0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 5, 99, 1, 'k', 1, 'v'
  };

  @TempDir
  Path directory;

  @Test
  void diskFailureIsReportedPermanently() {
    try (RaftDatabase database = open()) {
      StoreHealth health = new StoreHealth(database, Map::of);
      assertThat(health.failure()).isNotDone();
      try (WriteBatch batch = new WriteBatch(UNWRITABLE)) {
        assertThatThrownBy(() -> database.write(batch)).isInstanceOf(IllegalStateException.class);
      }
      assertThat(health.failure())
          .isCompletedWithValueMatching(reason -> reason.contains("write failed, the store stops"));
      assertThat(new StoreHealth(database, Map::of).failure())
          .as("whoever asks late")
          .isCompleted();
    }
  }

  @Test
  void stoppedRegionsAreReportedWhileTheStoreContinues() {
    Map<RegionId, String> stopped = new TreeMap<>();
    try (RaftDatabase database = open()) {
      StoreHealth health = new StoreHealth(database, () -> stopped);
      assertThat(health.detail()).isEmpty();
      stopped.put(new RegionId(4), "entry 9 is damaged");
      assertThat(health.detail()).isEqualTo("region 4 stopped on this store: entry 9 is damaged");
      for (int region = 10; region < 20; region++) {
        stopped.put(new RegionId(region), "x");
      }
      assertThat(health.detail())
          .contains("region 13 ")
          .doesNotContain("region 14 ")
          .endsWith("; and 6 more");
      assertThat(health.failure()).isNotDone();
    }
  }

  private RaftDatabase open() {
    return RaftDatabase.open(directory, List.of(), RaftDatabaseConfig.defaults());
  }
}
