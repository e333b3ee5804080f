package io.quorate.cli;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.concurrent.Termination;
import io.quorate.datamove.archive.ArchiveSource;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.junit.WithQuorate;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life cycle of namespaces at the command line. */
@WithQuorate(namespace = "shop")
class NamespaceCommandsIT {
  private final EmbeddedCluster cluster;

  @TempDir
  Path directory;

  NamespaceCommandsIT(EmbeddedCluster cluster) {
    this.cluster = cluster;
  }

  private String run(EmbeddedCluster on, boolean succeeds, String line) {
    StringWriter out = new StringWriter();
    String[] arguments = Stream.of((line + " --timeout 90s --pd " + on.pdAddresses()).split(" "))
        .map(word -> word.replace("DIR", directory.toString()))
        .toArray(String[]::new);
    int exitCode =
        Quorate.execute(new PrintWriter(out, true), new PrintWriter(out, true), arguments);
    assertThat(exitCode == 0).as("success of %s: %s", line, out).isEqualTo(succeeds);
    return out.toString();
  }

  private String ok(String line) {
    return run(cluster, true, line);
  }

  private static List<KeyValue> keys(EmbeddedCluster on, String namespace) {
    try (QuorateClient client = on.client().namespace(namespace)) {
      return client.blocking().range(KeyRange.ALL).kvs();
    }
  }

  @Test
  void aNamespaceIsBackedUpClonedReplacedAndDropped(QuorateClient shop) {
    shop.blocking()
        .put(
            utf8("leased"),
            utf8("1"),
            PutOptions.DEFAULT.withLease(shop.blocking().leases().grant(3600).id()));
    ok("put k old --namespace shop");
    ok("role add web --namespace shop");
    ok("namespace set shop --quota 1GiB --storage-quota 2GiB");
    cluster
        .client()
        .compactAndRemove(
            cluster.client().blocking().put(utf8("k"), utf8("default")).revision(),
            Duration.ofSeconds(90))
        .join();
    List<KeyValue> saved = keys(cluster, "shop");
    assertThat(saved).hasSize(2);

    ok("namespace create stuck");
    try (QuorateClient stuck = cluster.client().namespace("stuck")) {
      stuck
          .placement()
          .history()
          .hold("restore", "tenant", 0, Duration.ofHours(1))
          .join();
    }
    ok("namespace rename stuck busy");
    assertThat(run(cluster, false, "backup DIR/all"))
        .contains("left out busy: 'tenant' is filling");
    ok("namespace suspend busy");
    assertThat(ok("namespace show busy")).contains("suspended");
    ok("namespace clone shop copy");
    assertThat(keys(cluster, "copy")).isEqualTo(saved);
    assertThat(ok("role list --namespace copy")).contains("web");

    long undone = shop.blocking().put(utf8("k"), utf8("new")).revision();
    assertThat(run(cluster, false, "restore DIR/all/shop --namespace shop"))
        .contains("already has keys");
    assertThat(run(cluster, false, "restore DIR/all/shop")).contains("add --namespace shop");
    assertThat(run(cluster, false, "restore DIR/all/shop --namespace=")).contains("is empty");
    assertThat(run(cluster, false, "restore DIR/all/shop --namespace default"))
        .contains("rights over all");
    assertThat(run(cluster, false, "restore DIR/all/shop --namespace copy --replace"))
        .contains("would drop copy");
    assertThat(run(cluster, false, "restore DIR/all")).contains("already has namespaces");
    ok("restore DIR/all/default --namespace of-default");
    assertThat(keys(cluster, "of-default")).isEqualTo(keys(cluster, "default"));
    ok("restore DIR/all --namespace shop --replace");
    assertThat(cluster.client().snapshot().join().revision())
        .as("own revisions need no leap")
        .isLessThan(undone + 1_000);
    assertThat(keys(cluster, "shop")).isEqualTo(saved);
    assertThat(cluster.client().namespaces().show("shop").join().getInfo().getCompacted())
        .isGreaterThan(undone + 1);
    assertThat(ok("namespace show shop")).contains("1073741824");

    assertThat(run(cluster, false, "namespace drop copy --confirm shop"))
        .contains("nothing was dropped");
    ok("namespace drop copy --confirm copy");
    assertThat(run(cluster, false, "get k --namespace copy")).contains("does not exist");
    assertThat(ok("namespace list"))
        .contains("default", "shop")
        .doesNotContain("copy", "restoring");

    try (EmbeddedCluster other = EmbeddedCluster.builder().stores(1).start()) {
      assertThat(run(other, false, "restore DIR/all --all-namespaces"))
          .contains("left out busy: the backup lacks it");
      assertThat(keys(other, "shop")).isEqualTo(saved);
      assertThat(keys(other, "default")).hasSize(1).isEqualTo(keys(cluster, "default"));
      assertThat(run(other, true, "namespace show shop"))
          .contains("1073741824", "2147483648", "1048576");
    }
  }

  @Test
  void archiveMirrorAndFeedOfAllFollowCreationsAndDrops() throws Exception {
    ExecutorService commands = Executors.newCachedThreadPool();
    try (EmbeddedCluster source = EmbeddedCluster.builder().stores(1).start();
        EmbeddedCluster mirror = EmbeddedCluster.builder().stores(1).start()) {
      run(source, true, "namespace create early --quota 1GiB");
      run(source, true, "put k first --namespace early");
      long before;
      try {
        Stream.of(
                "archive DIR/archive",
                "changes --to-files DIR/feed k",
                "mirror --to " + mirror.pdAddresses())
            .forEach(line -> commands.execute(() -> run(source, true, line + " --all-namespaces")));
        before = putAndAwaitArchives(source, ".", "early-1");
        eventually(
            () -> assertThat(run(mirror, true, "get k --namespace early")).contains("first"));
        run(source, true, "namespace clone early late");
        run(source, true, "namespace create unused");
        run(source, true, "namespace create filled");
        var _ = putAndAwaitArchives(source, "unused-3", "filled-4");
        run(source, true, "backup DIR/early --namespace early");
        run(source, true, "restore DIR/early --namespace filled --bump-revision 0");
        run(source, true, "namespace drop early --confirm early");
        run(source, true, "put k second --namespace late");
        var _ = putAndAwaitArchives(source, ".", "late-2", "filled-4");
        eventually(
            () -> assertThat(run(mirror, true, "get k --namespace late")).contains("second"));
        eventually(() -> assertThat(textIn("feed/late-2")).contains("second"));
        eventually(() -> assertThat(textIn("archive")).contains("\"dropped\":true"));
        assertThat(textIn("feed/early-1")).doesNotContain("second");
      } finally {
        assertThat(Termination.interrupt(commands, Duration.ofSeconds(90))).isTrue();
      }
      try (EmbeddedCluster newest = EmbeddedCluster.builder().stores(1).start();
          EmbeddedCluster past = EmbeddedCluster.builder().stores(1).start()) {
        assertThat(run(newest, true, "restore DIR/archive"))
            .contains("the copy has the data of", "unused: restored 0 keys")
            .doesNotContain("early");
        assertThat(keys(newest, "late")).isEqualTo(keys(source, "late"));
        assertThat(keys(newest, "filled")).hasSize(1).isEqualTo(keys(source, "filled"));
        assertThat(run(past, true, "restore DIR/archive --all-namespaces --to-revision " + before))
            .doesNotContain("late: restored 1");
        assertThat(run(past, true, "get k --namespace early")).contains("first");
        assertThat(run(past, true, "namespace show early")).contains("1073741824");
      }
    }
  }

  /** Returns a revision that all the archives can restore. */
  private long putAndAwaitArchives(EmbeddedCluster source, String... folders) {
    LongConsumer await = revision -> Stream.of(folders)
        .forEach(folder -> eventually(() -> ArchiveSource.at(
                new DirectoryStorage(directory.resolve("archive/" + folder)), revision)
            .close()));
    await.accept(0);
    long revision = source.client().blocking().put(utf8("k"), utf8("default")).revision();
    await.accept(revision);
    return revision;
  }

  private String textIn(String folder) throws IOException {
    StringBuilder text = new StringBuilder();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory.resolve(folder), "*.json*")) {
      for (Path file : files) {
        text.append(Files.readString(file));
      }
    }
    return text.toString();
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().atMost(Duration.ofSeconds(90)).ignoreExceptions().untilAsserted(assertion);
  }
}
