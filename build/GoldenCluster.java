import static io.quorate.model.Bytes.utf8;

import io.quorate.client.BlockingClient;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.KeyRange;
import io.quorate.proto.ClusterCounters;
import io.quorate.proto.InboundCopy;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.store.placement.MessageFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Fills the directories of a store and a placement driver, and ends without closing them. Run by build/golden-cluster.
 */
final class GoldenCluster {
  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    EmbeddedCluster cluster = EmbeddedCluster.builder().pds(1).stores(1).splitKeys("m").dataDir(directory).start();
    QuorateClient client = cluster.client();
    BlockingClient kv = client.blocking();
    // The creation waits for the feature level.
    client.namespaces().create("shop").join();
    awaitStoredCounters(cluster);
    try (QuorateClient shop = client.namespace("shop")) {
      shop.leases().grant(4_000, 71).join();
      shop.blocking().put(utf8("a"), utf8("blob".repeat(5_000)), PutOptions.DEFAULT.withLease(71));
    }
    closeByARestore(client, directory);
    List<Long> revisions = new ArrayList<>();
    kv.put(utf8("a"), utf8("compacted"));
    long compacted = kv.put(utf8("a"), utf8("first")).revision();
    kv.compact(compacted);
    revisions.add(compacted);
    revisions.add(kv.put(utf8("deleted"), utf8("soon")).revision());
    client.leases().grant(3_000, 71).join();
    revisions.add(kv.put(utf8("leased"), utf8("left"), PutOptions.DEFAULT.withLease(71)).revision());

    // After a restart the writes above are in table files, and those below only in logs.
    cluster.stopStore(1);
    cluster.stopPd(1);
    cluster.startPd(1);
    cluster.startStore(1);
    cluster.awaitReady(Duration.ofMinutes(1));
    revisions.add(kv.put(utf8("a"), utf8("second")).revision());
    revisions.add(kv.delete(utf8("deleted")).revision());
    revisions.add(kv.transact(tx -> {
          tx.put(utf8("b"), utf8("both"));
          tx.put(utf8("z"), utf8("regions"));
          return 0;
        })
        .revision());
    client.placement().admin().split(List.of(utf8("t")), false).join();
    while (client.placement().lookup(KeyRange.ALL, 10).join().regions().size() < 3) {
      kv.get(utf8("z"));
    }
    revisions.add(kv.put(utf8("u-leased"), utf8("right"), PutOptions.DEFAULT.withLease(71)).revision());

    List<String> lines = new ArrayList<>();
    for (long revision : revisions) {
      for (KeyValue item : client.snapshotAt(revision).range(KeyRange.ALL, RangeOptions.DEFAULT).join().kvs()) {
        lines.add("%d %s %s %d %d %d %d"
            .formatted(revision, item.key().toUtf8(), item.value().toUtf8(), item.createRevision(),
                item.modRevision(), item.version(), item.lease()));
      }
    }
    Files.write(directory.resolve("history.txt"), lines);
    Runtime.getRuntime().halt(0);
  }

  /** Leaves a namespace as an interrupted restore does, and waits until the store has recorded that. */
  private static void closeByARestore(QuorateClient client, Path directory) throws Exception {
    client.namespaces().create("closed").join();
    try (QuorateClient closed = client.namespace("closed")) {
      InboundCopy.Builder copy = InboundCopy.newBuilder().setPhase(InboundCopy.Phase.COPYING).setSource("the golden source");
      CopyRun.begin(closed, InboundCopy.getDefaultInstance(), copy, System.err::println);
    }
    MessageFile<ClusterCounters> counters = new MessageFile<>("counters", ClusterCounters.parser());
    while (counters.read(directory.resolve("store-1")).filter(stored -> stored.getCopies().getClosedCount() == 1).isEmpty()) {
      Thread.sleep(10);
    }
  }

  /** A store begins with the formats of its level some time after its start. Its counters are the last to be written. */
  @SuppressWarnings("deprecation")
  private static void awaitStoredCounters(EmbeddedCluster cluster) throws Exception {
    var engine = cluster.store(1).orElseThrow().engine();
    var database = engine.database();
    for (var region : engine.regions()) {
      byte[] key = RegionMeta.key(RegionMeta.WRITTEN, region.descriptor().id());
      while (database.db().get(database.family("meta"), key) == null) {
        Thread.sleep(10);
      }
    }
  }
}
