package io.quorate.cli.proof;

import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No load ends a process at the least memory. After each load all processes run, a client is
 * served, the accounts are empty again, and no heap is held outside of them. {@code -Dbounds=REGEX}
 * selects rows by name instead of those of every build; {@code -Dbounds.memory} sets a store's
 * memory in MiB.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@StartsProcesses
class BoundsIT {
  private static BoundsCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster = new BoundsCluster(directory);
    cluster.assertServing();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  static Stream<BoundsRow> rows() {
    String wanted = System.getProperty("bounds");
    return Stream.of(BoundsRow.values())
        .filter(row -> wanted == null ? row.inEveryBuild : row.name().matches(wanted));
  }

  @Order(1)
  @ParameterizedTest
  @MethodSource("rows")
  void loadIsServed(BoundsRow row) throws IOException, InterruptedException {
    cluster.assertAllAlive();
    BoundsLoads loads = new BoundsLoads(cluster);
    try {
      loads.fill();
      cluster.awaitIdleDisks();
      row.load.run(loads);
    } finally {
      cluster.disconnect();
      cluster.assertAllAlive();
    }
    cluster.assertServing();
    cluster.assertAccountsEmpty();
    cluster.assertHeapIsCharged();
  }

  @Order(2)
  @Test
  void storesReplayTheirLogsAndAgree() throws IOException {
    cluster.assertAllAlive();
    cluster.restartStores();
    cluster.assertServing();
    cluster.assertReplicasEqual();
    cluster.assertAllAlive();
  }
}
