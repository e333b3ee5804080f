package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.QuorateException;
import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.proto.ChangeStoreRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A move writes no files on the sender, and makes no store log its applied data. */
class MoveWritesIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int KEYS = 100;

  @TempDir
  Path directory;

  private final List<MeterRegistry> meters = new CopyOnWriteArrayList<>();

  private MeterRegistry newMeters() {
    MeterRegistry registry = new SimpleMeterRegistry();
    meters.add(registry);
    return registry;
  }

  private double total(String counter) {
    return meters.stream()
        .mapToDouble(store -> store.get(counter).functionCounter().count())
        .sum();
  }

  private static Bytes value(int key) {
    byte[] value = new byte[key % 2 == 0 ? 32 << 10 : 100];
    new Random(key).nextBytes(value);
    return Bytes.wrap(value);
  }

  @Test
  void drainOfTheOnlyStore() throws IOException {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(1)
        .replicas(1)
        .dataDir(directory)
        .storeMeters(this::newMeters)
        .configureStores(store -> store.withDatabase(store.database().withWalBypassAfterBytes(0)))
        .start()) {
      await().atMost(TIMEOUT).until(() -> {
        cluster.client().blocking().put(Bytes.utf8("first"), value(1));
        return total("quorate.rocksdb.wal.bypassed") > 0;
      });
      for (int key = 0; key < KEYS; key++) {
        cluster.client().blocking().put(Bytes.utf8("key-" + key), value(key));
      }
      double suspensions = total("quorate.rocksdb.wal.bypass.suspensions");

      cluster.startStore(2);
      cluster
          .client()
          .placement()
          .admin()
          .changeStore(new StoreId(1), ChangeStoreRequest.Change.DRAIN)
          .join();
      await()
          .atMost(TIMEOUT)
          .ignoreExceptionsInstanceOf(QuorateException.class)
          .until(() -> Engines.of(cluster, 1).held().isEmpty() && isOnlyOnStore2(cluster));
      cluster.client().blocking().put(Bytes.utf8("last"), value(1));

      assertThat(total("quorate.rocksdb.wal.bypass.suspensions")).isEqualTo(suspensions);
      assertThat(total("quorate.raft.snapshots.sent.bytes")).isGreaterThan(KEYS / 2 * (32 << 10));
      for (int key = 0; key < KEYS; key++) {
        assertThat(cluster
                .client()
                .blocking()
                .get(Bytes.utf8("key-" + key))
                .orElseThrow()
                .value())
            .isEqualTo(value(key));
      }
    }
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files).noneMatch(file -> file.endsWith(Path.of("snapshots", "out")));
    }
  }

  private static boolean isOnlyOnStore2(EmbeddedCluster cluster) {
    RegionDescriptor region =
        cluster.client().placement().listRegions().join().get(0).region();
    return region.peers().stream().allMatch(peer -> peer.store().value() == 2);
  }
}
