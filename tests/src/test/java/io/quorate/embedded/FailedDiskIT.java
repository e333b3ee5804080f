package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.model.Bytes;
import io.quorate.model.StoreId;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.store.StoreConfig.RaftTimings;
import io.quorate.store.StoreNode;
import io.quorate.testing.ReceivedResponses;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.rocksdb.WriteBatch;

/** A store whose database has failed does not wait for what cannot succeed any more. */
class FailedDiskIT {
  /** Far longer than the test waits: no leader changes because of a timeout. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Bytes KEY = Bytes.utf8("key");

  @Test
  void itClosesAtOnceAndAnotherStoreLeads() throws Exception {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(3)
        .configureStores(config -> config
            .withTimeouts(TIMEOUT, TIMEOUT.multipliedBy(4))
            .withRaft(new RaftTimings(TIMEOUT, Duration.ofMillis(500))))
        .start()) {
      cluster.client().blocking().put(KEY, Bytes.utf8("before"));
      int leading = IntStream.rangeClosed(1, 3)
          .filter(store -> cluster.store(store).orElseThrow().ledRegions() > 0)
          .findFirst()
          .orElseThrow();
      StoreNode failed = cluster.store(leading).orElseThrow();
      ManagedChannel channel =
          NettyChannelBuilder.forTarget(failed.clientAddress()).usePlaintext().build();
      ReceivedResponses<WatchResponse> watch = new ReceivedResponses<>();
      WatchGrpc.newStub(channel)
          .watch(watch)
          .onNext(WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.getDefaultInstance())
              .build());
      assertThat(watch.next().getCreated()).isTrue();
      fail(Engines.of(failed).database());
      assertThat(failed.failure()).isCompleted();

      CompletableFuture<Void> closed = CompletableFuture.runAsync(
          () -> cluster.stopStore(leading), Thread.ofPlatform().daemon()::start);
      assertThat(closed).succeedsWithin(TIMEOUT.dividedBy(2));
      // etcd's clients resume their watches after this status, and give up after CANCELLED.
      assertThat(watch.failure()).hasMessage("UNAVAILABLE: etcdserver: server stopped");
      channel.shutdownNow();
      Awaitility.await()
          .atMost(TIMEOUT.dividedBy(2))
          .until(() -> !leader(cluster).equals(failed.identity().store()));
      cluster.client().blocking().put(KEY, Bytes.utf8("after"));
    }
  }

  private static StoreId leader(EmbeddedCluster cluster) {
    return ReportedLeader.of(cluster).store();
  }

  /**
   * RocksDB rejects a write to a family that does not exist; the database takes any failed write
   * for the end of its disk.
   */
  private static void fail(RaftDatabase database) {
    byte[] putToFamily99 = new byte[12 + 6];
    putToFamily99[8] = 1;
    putToFamily99[12] = 5;
    putToFamily99[13] = 99;
    putToFamily99[14] = 1;
    putToFamily99[15] = 'k';
    putToFamily99[16] = 1;
    putToFamily99[17] = 'v';
    try (WriteBatch batch = new WriteBatch(putToFamily99)) {
      assertThatThrownBy(() -> database.write(batch)).isInstanceOf(IllegalStateException.class);
    }
  }
}
