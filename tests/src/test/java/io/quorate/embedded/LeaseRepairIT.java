package io.quorate.embedded;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.BlockingClient;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.NamespaceSettings;
import io.quorate.region.command.lease.LeaseKeyCommand;
import io.quorate.region.serve.RegionHost;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The repair of the lease records that release 0.5 took over from a dropped namespace. */
class LeaseRepairIT {
  private static final long LIVE_FOREIGN = 1;
  private static final long ENDED_FOREIGN = 2;
  private static final long REVOKED = 3;
  private static final long UNTOUCHED = 4;

  @Test
  void leasesAcceptPutsAgainAndKeysOfRevokedOnesGo() throws Exception {
    try (NamespaceCluster cluster = new NamespaceCluster(1)) {
      QuorateClient client = cluster.create("shop", NamespaceSettings.newBuilder(), "b");
      BlockingClient shop = client.blocking();
      for (long lease = 1; lease <= UNTOUCHED; lease++) {
        client.leases().grant(3600, lease).join();
        if (lease != REVOKED) {
          put(shop, "a/" + lease, lease);
        }
        put(shop, "lock/" + lease, lease);
      }
      long later = shop.put(utf8("plain"), Bytes.EMPTY).revision();
      // The records as that merge left them in the last region.
      RegionHost last = Engines.of(cluster.processes, 1).led().stream()
          .filter(region -> region.descriptor().range().end().equals(NamespaceKeys.prefix(2)))
          .findFirst()
          .orElseThrow();
      Stream.of(
              new LeaseKeyCommand.Attach(LIVE_FOREIGN, later, NamespaceKeys.range(2), later),
              new LeaseKeyCommand.Close(last.descriptor().range().start(), ENDED_FOREIGN, later),
              new LeaseKeyCommand.Attach(REVOKED, later, NamespaceKeys.range(2), later))
          .forEach(
              command -> assertThat(last.propose(command).join().hasLease()).isTrue());
      shop.leases().revoke(REVOKED);
      assertThat(keys(shop)).contains("lock/" + REVOKED);

      cluster.operator.namespaces().create("clone").join();
      cluster.operator.namespaces().drop("clone").join();
      NamespaceCluster.eventually()
          .until(() -> Engines.of(cluster.processes, 1).led().stream()
              .filter(region -> NamespaceKeys.of(region.descriptor().range()) == 1)
              .allMatch(region -> region.leaseRepair().isDone()));

      assertThat(keys(shop))
          .containsExactly("a/1", "a/2", "a/4", "lock/1", "lock/2", "lock/4", "plain");
      for (long lease : List.of(LIVE_FOREIGN, ENDED_FOREIGN, UNTOUCHED)) {
        put(shop, "new/" + lease, lease);
        shop.leases().revoke(lease);
      }
      assertThat(keys(shop)).containsExactly("plain");
    }
  }

  private static void put(BlockingClient client, String key, long lease) {
    client.put(utf8(key), Bytes.EMPTY, PutOptions.DEFAULT.withLease(lease));
  }

  private static List<String> keys(BlockingClient client) {
    return client.range(KeyRange.ALL).kvs().stream()
        .map(kv -> kv.key().toUtf8())
        .toList();
  }
}
