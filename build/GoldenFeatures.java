import static io.quorate.model.Bytes.utf8;

import io.quorate.auth.ClusterKey;
import io.quorate.cli.Quorate;
import io.quorate.client.BlockingClient;
import io.quorate.client.BulkImport;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.archive.ArchiveCheck;
import io.quorate.datamove.archive.ArchiveSource;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.StorageException;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.KeyRange;
import io.quorate.region.storage.format.RegionMeta;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Writes times to live, counters, appends, imports, a lease and a user into a cluster, and copies it as a backup, a
 * snapshot and an archive. Ends without closing the cluster. Run by build/golden-features. Needs release 0.8 or later.
 */
final class GoldenFeatures {
  public static void main(String[] args) throws Exception {
    Path copies = Path.of(args[1]);
    Path key = Files.writeString(Path.of("key"), "0123456789abcdef".repeat(4));
    EmbeddedCluster cluster = EmbeddedCluster.builder().pds(1)
        .stores(1).splitKeys("m").clusterKey(ClusterKey.read(key)).dataDir(Path.of(args[0])).start();
    QuorateClient client = cluster.client();
    awaitStoredCounters(cluster);
    write(client, "flushed/");
    // After a restart the writes above are in table files, and those below only in logs.
    cluster.stopStore(1);
    cluster.startStore(1);
    cluster.awaitReady(Duration.ofMinutes(1));
    write(client, "recent/");
    // The writes above are in the archive's base backup, and those below in its changes.
    Path archive = copies.resolve("archive");
    Process archiving = new ProcessBuilder(
            "java", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), Quorate.class.getName(),
            "archive", archive.toString(), "--pd=" + cluster.pdAddresses())
        .inheritIO()
        .start();
    awaitArchived(client, archive, archiving);
    client.leases().grant(3_000, 71).join();
    client.blocking().put(utf8("leased"), utf8("v"), PutOptions.DEFAULT.withLease(71));
    quorate(cluster, "role", "add", "app");
    quorate(cluster, "role", "grant-permission", "app", "readwrite", "app/", "--prefix");
    quorate(cluster, "user", "add", "web:golden");
    quorate(cluster, "user", "grant-role", "web", "app");
    do {
      awaitArchived(client, archive, archiving);
    } while (!hasRoleOfUser(archive));
    archiving.destroyForcibly().waitFor();
    Files.deleteIfExists(archive.resolve("archive.lock"));

    Files.writeString(copies.resolve("keys.json"), quorate(cluster, "range", "--json", "--hex"));
    quorate(cluster, "backup", copies.resolve("backup").toString());
    ProcessBuilder save = new ProcessBuilder(
        "etcdctl", "--endpoints", cluster.storeAddress(1), "snapshot", "save", copies.resolve("snapshot").toString());
    if (save.inheritIO().start().waitFor() != 0) {
      throw new IllegalStateException("etcdctl snapshot save failed");
    }
    // Only the data directory has this key. It must end in the build that opens the directory.
    client.blocking().put(utf8("expiring"), utf8("v"), Duration.ofSeconds(2));
    Runtime.getRuntime().halt(0);
  }

  private static void write(QuorateClient client, String prefix) throws Exception {
    BlockingClient kv = client.blocking();
    kv.put(utf8(prefix + "ttl"), utf8("v"), Duration.ofDays(30));
    kv.add(utf8(prefix + "counter"), 40);
    kv.min(utf8(prefix + "counter"), 30);
    kv.max(utf8(prefix + "counter"), 41);
    kv.append(utf8(prefix + "log/"), utf8("entry"));
    try (BulkImport load = BulkImport.open(client, Path.of("."))) {
      for (int i = 0; i < 3; i++) {
        load.add(utf8(prefix + "imported/" + i), utf8("v" + i));
      }
      load.run(BulkImport.Options.DEFAULT, progress -> {});
    }
  }

  /** Waits until the archive restores all keys so far. */
  private static void awaitArchived(QuorateClient client, Path archive, Process archiving) throws Exception {
    long newest = client.blocking().range(KeyRange.ALL).kvs().stream().mapToLong(KeyValue::modRevision).max().orElseThrow();
    do {
      if (archiving.waitFor(1, TimeUnit.SECONDS)) {
        throw new IllegalStateException("quorate archive has ended");
      }
    } while (lastRevision(archive) < newest);
  }

  /** Returns 0 before the first base backup is complete. */
  private static long lastRevision(Path archive) {
    try {
      return ArchiveCheck.run(new DirectoryStorage(archive)).restorable().stream().mapToLong(range -> range.to()).max().orElse(0);
    } catch (BackupException | StorageException incomplete) {
      return 0;
    }
  }

  private static boolean hasRoleOfUser(Path archive) {
    try (ArchiveSource source = ArchiveSource.at(new DirectoryStorage(archive), lastRevision(archive))) {
      return source.auth().map(auth -> auth.users().get("web")).filter(user -> !user.roles().isEmpty()).isPresent();
    }
  }

  private static String quorate(EmbeddedCluster cluster, String... arguments) {
    List<String> line = new ArrayList<>(List.of(arguments));
    line.add("--pd=" + cluster.pdAddresses());
    StringWriter out = new StringWriter();
    if (Quorate.execute(new PrintWriter(out, true), new PrintWriter(System.err, true), line.toArray(String[]::new)) != 0) {
      throw new IllegalStateException("quorate " + line + " failed");
    }
    return out.toString();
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
