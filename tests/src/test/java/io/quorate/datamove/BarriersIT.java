package io.quorate.datamove;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.changes.ChangeFeed;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.placement.BarrierKeeper;
import io.quorate.client.placement.HealthQuery;
import io.quorate.client.placement.HistoryClient;
import io.quorate.datamove.backup.BackupStore;
import io.quorate.datamove.backup.IncompleteCopy;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.HeldBarrier;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.raft.storage.DiskSpace;
import io.quorate.raft.storage.SpaceConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The GC barriers of copies, and the space that they keep. */
class BarriersIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final long GB = 1L << 30;

  @TempDir
  Path directory;

  private final AtomicLong available = new AtomicLong(50 * GB);

  private EmbeddedCluster start() {
    return EmbeddedCluster.builder()
        .stores(1)
        .dataDir(directory.resolve("cluster"))
        .configureStores(config -> config.withSpace(
            SpaceConfig.defaults().withReader(data -> new DiskSpace(100 * GB, available.get()))))
        .start();
  }

  private static long put(QuorateClient client) {
    return client.put(Bytes.utf8("key"), Bytes.utf8("value")).join().revision();
  }

  private static List<HeldBarrier> barriers(QuorateClient client) {
    return client.placement().history().show().join().getBarriersList();
  }

  private static void awaitBarrier(QuorateClient client, long revision) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(barriers(client))
            .extracting(HeldBarrier::getRevision)
            .containsExactly(revision));
  }

  @Test
  void aSuccessorReplacesTheBarrierThatItsPredecessorHasMoved() {
    try (EmbeddedCluster cluster = start()) {
      QuorateClient client = cluster.client();
      HistoryClient history = client.placement().history();
      long first = put(client);
      BarrierKeeper old = BarrierKeeper.hold(history, "feed", "test", first, Duration.ofSeconds(8));
      try (BarrierKeeper next =
          BarrierKeeper.hold(history, "feed", "test", first, Duration.ofSeconds(8))) {
        long second = put(client);
        old.advance(second);
        awaitBarrier(client, second);
        old.leave();

        long third = put(client);
        next.advance(third);
        awaitBarrier(client, third);
        assertThat(next.lost()).isEmpty();
      }
    }
  }

  @Test
  void aBackupThatHasLostItsBarrierWritesNoManifest() {
    try (EmbeddedCluster cluster = start()) {
      QuorateClient client = cluster.client();
      put(client);
      FileStorage place = new DirectoryStorage(directory.resolve("backup"));
      ProgressListener recovery = new ProgressListener() {
        @Override
        public void onWriting() {
          client
              .placement()
              .history()
              .release(barriers(client).get(0).getName())
              .join();
        }
      };
      assertThatThrownBy(Backup.of(client, place).listener(recovery)::run)
          .hasMessageContaining("start again");
      assertThat(BackupStore.open(place).findManifest()).isEmpty();
    }
  }

  @Test
  void statusNamesTheBarrierThatKeepsADiskFull() {
    try (EmbeddedCluster cluster = start()) {
      QuorateClient client = cluster.client();
      ChangeFeed.open(client, ChangeFeedOptions.of("orders", KeyRange.ALL)).close();
      client.compact(put(client)).join();
      assertThat(HealthQuery.request(client.placement()).problems())
          .noneMatch(problem -> problem.message().contains("barrier"));

      available.set(0);
      String name = barriers(client).get(0).getName();
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(
                  HealthQuery.request(client.placement()).problems())
              .anyMatch(problem -> problem.message().contains("change feed orders")
                  && problem.command().equals("quorate safepoint release '" + name + "'")));
    }
  }

  /** Short values are stored in table files, and long ones in blob files. */
  @Test
  void defragReturnsTheSpaceOfADiscardedRestore() throws IOException {
    try (EmbeddedCluster cluster = start()) {
      QuorateClient client = cluster.client();
      client.placement().history().raiseRevision(1_000).join();
      InboundCopy.Builder copy = InboundCopy.newBuilder().setPhase(InboundCopy.Phase.COPYING);
      Random random = new Random(1);
      try (CopyRun run = CopyRun.begin(client, CopyRun.stateOf(client), copy, line -> {})) {
        for (int batch = 0; batch < 24; batch++) {
          List<KeyValue> kvs = new ArrayList<>();
          int size = batch % 2 == 0 ? 500 : 50_000;
          for (int i = 0; i < 1_000_000 / size; i++) {
            byte[] value = new byte[size];
            random.nextBytes(value);
            Bytes key = Bytes.utf8((100 + batch) + "/" + (10_000 + i));
            kvs.add(new KeyValue(key, Bytes.wrap(value), 5, 5, 1, 0));
          }
          run.client().restore(kvs).join();
        }
      }
      available.set(0);
      await().atMost(TIMEOUT).until(() -> fileBytes() > 20_000_000);
      IncompleteCopy.discard(client, line -> {});

      ManagedChannel channel = Grpc.newChannelBuilder(
              cluster.storeAddress(1), InsecureChannelCredentials.create())
          .build();
      try {
        var _ = MaintenanceGrpc.newBlockingStub(channel)
            .defragment(DefragmentRequest.getDefaultInstance());
      } finally {
        channel.shutdownNow();
      }
      assertThat(fileBytes()).isLessThan(1_000_000);
    }
  }

  private long fileBytes() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("cluster/server-1/store/db"))) {
      return files
          .filter(file -> file.toString().matches(".*\\.(sst|blob)"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }
}
