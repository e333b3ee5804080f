package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.TextFormat;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.placement.history.HistoryLimits;
import io.quorate.placement.history.Retention;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A retention by revisions keeps as many changes as etcd does, whatever else draws revisions. */
class RevisionRetentionIT {
  private static final int RETAINED = 12;

  @Test
  void onlyChangesOfKeysUseUpTheHistory() throws Exception {
    HistoryLimits limits =
        new HistoryLimits(new Retention(Retention.Mode.REVISION, RETAINED), 50, 100, 50);
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(1)
        .splitKeys("m")
        .configurePds(config -> config.withHistory(limits))
        .configureStores(
            config -> config.withHeartbeats(Duration.ofMillis(200), Duration.ofSeconds(1)))
        .start()) {
      ManagedChannel channel =
          NettyChannelBuilder.forTarget(cluster.storeAddress(1)).usePlaintext().build();
      try {
        List<Long> changes = new ArrayList<>();
        await().atMost(Duration.ofMinutes(3)).pollInSameThread().until(() -> {
          changes.add(change(channel, changes.size()));
          changeNothing(channel);
          long compacted =
              cluster.client().placement().oracle().current().join().compacted();
          if (compacted > changes.get(0)) {
            assertThat(changes.stream().filter(revision -> revision > compacted))
                .hasSizeGreaterThanOrEqualTo(RETAINED);
          }
          return changes.size() > RETAINED && compacted > changes.get(RETAINED);
        });
      } finally {
        channel.shutdownNow();
      }
    }
  }

  /** Every second change is in two regions. */
  private static long change(ManagedChannel channel, int number) throws Exception {
    String put = "success {request_put {key: '%s'}}";
    String txn = put.formatted("a") + (number % 2 == 0 ? put.formatted("z") : "");
    return KVGrpc.newBlockingStub(channel)
        .txn(TextFormat.parse(txn, TxnRequest.class))
        .getHeader()
        .getRevision();
  }

  private static void changeNothing(ManagedChannel channel) throws Exception {
    var leases = LeaseGrpc.newBlockingStub(channel);
    long lease =
        leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    var kv = KVGrpc.newBlockingStub(channel);
    kv.deleteRange(TextFormat.parse("key: 'b' range_end: 'y'", DeleteRangeRequest.class));
    for (String txn : List.of(
        "compare {key: 'a' version: 0} success {request_put {key: 'z'}}",
        "success {request_delete_range {key: 'b'}} success {request_delete_range {key: 'y'}}",
        "success {request_delete_range {key: 'b' range_end: 'y'}}")) {
      kv.txn(TextFormat.parse(txn, TxnRequest.class));
    }
  }
}
