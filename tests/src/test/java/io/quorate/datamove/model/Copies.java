package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeFeed;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.placement.HistoryClient;
import io.quorate.datamove.Background;
import io.quorate.datamove.archive.ArchiveCheck;
import io.quorate.datamove.archive.ArchiveLoop;
import io.quorate.datamove.archive.ArchiveSource;
import io.quorate.datamove.backup.BackupLoop;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.RestoreLoop;
import io.quorate.datamove.mirror.MirrorLoop;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/** The copies that a seed makes of its cluster while the clients work. Not thread-safe. */
final class Copies implements AutoCloseable {
  private static final Duration HOUR = Duration.ofHours(1);

  private final Run run;
  private final FileStorage archive;
  private final Map<Feature, Background> tools = new EnumMap<>(Feature.class);
  private final Optional<EmbeddedCluster> mirror;
  private final Queue<ChangeBatch> fed = new ConcurrentLinkedQueue<>();
  private int backups;

  Copies(Run run) {
    this.run = run;
    this.archive = new DirectoryStorage(run.directory().resolve("archive"));
    this.mirror = run.has(Feature.MIRROR)
        ? Optional.of(EmbeddedCluster.builder().stores(1).start())
        : Optional.empty();
    QuorateClient client = run.cluster().client();
    if (run.has(Feature.ARCHIVE)) {
      ArchiveLoop.Settings settings =
          new ArchiveLoop.Settings(archive, "model", HOUR, HOUR, HOUR, 2, 0);
      tools.put(
          Feature.ARCHIVE, new Background(new ArchiveLoop(client, settings, line -> {})::run));
      awaitArchive(1);
    }
    mirror.ifPresent(target -> {
      MirrorLoop.Settings settings =
          new MirrorLoop.Settings("model", Bytes.utf8("k/"), Bytes.utf8("k/"), HOUR);
      tools.put(
          Feature.MIRROR,
          new Background(new MirrorLoop(client, target.client(), settings, line -> {})::run));
      awaitMirror(target.client(), 1);
    });
    if (run.has(Feature.FEED)) {
      ChangeFeed feed = ChangeFeed.open(
          client,
          ChangeFeedOptions.of("model", Requests.ALL).withProgressEvery(Duration.ofMillis(200)));
      tools.put(Feature.FEED, new Background(() -> follow(feed)));
    }
  }

  private void follow(ChangeFeed feed) throws InterruptedException {
    try (feed) {
      while (true) {
        feed.poll(HOUR).ifPresent(batch -> {
          fed.add(batch);
          feed.commit(batch.checkpoint());
        });
      }
    }
  }

  void backUp() {
    Path directory = run.directory().resolve("backup-" + backups++);
    new BackupLoop(run.cluster().client(), directory, 2, 0, line -> {}).run();
    observe(Coverage.Path.BACKUP, RestoreLoop.source(directory));
  }

  /** Waits until all copies have a revision after the last change, and records their contents. */
  void observe(long revision, Random random) {
    if (run.has(Feature.ARCHIVE)) {
      long first = awaitArchive(revision);
      for (long each : List.of(revision, random.nextLong(first, revision + 1))) {
        try (ArchiveSource source = ArchiveSource.at(archive, each)) {
          observe(Coverage.Path.ARCHIVE, source);
        }
      }
    }
    mirror.ifPresent(target -> observeMirror(target.client(), revision));
    if (run.has(Feature.FEED)) {
      observeFeed(revision);
    }
  }

  private void observe(Coverage.Path kind, BackupSource source) {
    List<KeyValue> kvs = new ArrayList<>();
    source.manifest().files().forEach(file -> source.read(file, kvs::addAll));
    kvs.removeIf(kv -> !Requests.ALL.contains(kv.key()));
    kvs.sort(Comparator.comparing(KeyValue::key));
    long revision = source.manifest().revision();
    // A backup leaves out the keys of leases that have ended.
    Predicate<KeyValue> lasts = kv -> !run.history().endingLeases.contains(kv.lease());
    run.history()
        .observe(
            kind + " at revision " + revision,
            model -> Differences.assertNone(
                kvs.stream().filter(lasts).toList(),
                model.range(Requests.ALL, revision).stream().filter(lasts).toList()));
    run.coverage().reached(kind);
  }

  /** Returns the first revision that can be restored. */
  private long awaitArchive(long revision) {
    tool(Feature.ARCHIVE)
        .until(() -> restorable().stream().anyMatch(span -> span.to() >= revision));
    assertThat(restorable()).as("spans of the archive").hasSize(1);
    return restorable().get(0).from();
  }

  private List<ArchiveCheck.Range> restorable() {
    try {
      return ArchiveCheck.run(archive).restorable();
    } catch (BackupException notYet) {
      return List.of();
    }
  }

  private void awaitMirror(QuorateClient target, long revision) {
    tool(Feature.MIRROR)
        .until(() -> target
            .blocking()
            .get(Bytes.utf8("quorate.mirror/model/checkpoint"))
            .map(kv -> Checkpoint.parse(kv.value().toUtf8()))
            .filter(checkpoint -> checkpoint.isCopied() && checkpoint.revision() >= revision)
            .isPresent());
  }

  private void observeMirror(QuorateClient target, long revision) {
    awaitMirror(target, revision);
    KeyRange range = KeyRange.prefix(Bytes.utf8("k/"));
    List<KeyValue> found = values(target.blocking().range(range).kvs());
    run.history()
        .observe(
            "mirror", model -> Differences.assertNone(found, values(model.range(range, revision))));
    run.coverage().reached(Coverage.Path.MIRROR);
  }

  /** A mirror has revisions of its own, and no leases. */
  private static List<KeyValue> values(List<KeyValue> kvs) {
    return kvs.stream()
        .map(kv -> new KeyValue(kv.key(), kv.value(), 0, 0, 0, 0))
        .toList();
  }

  private void observeFeed(long revision) {
    tool(Feature.FEED)
        .until(() -> fed.stream()
            .map(ChangeBatch::checkpoint)
            .anyMatch(at -> at.isCopied() && at.revision() >= revision));
    Keyspace copy = new Keyspace();
    for (ChangeBatch batch : fed) {
      batch.copied().forEach(copy::add);
      batch.changes().forEach(event -> copy.add(ChangeLog.version(event)));
    }
    run.history()
        .observe(
            "feed",
            model -> Differences.assertNone(
                copy.range(Requests.ALL, revision), model.range(Requests.ALL, revision)));
    run.coverage().reached(Coverage.Path.FEED);
  }

  private Background tool(Feature feature) {
    return Objects.requireNonNull(tools.get(feature));
  }

  /** Stops the copies, and releases their GC barriers. */
  void end() {
    close();
    HistoryClient history = run.cluster().client().placement().history();
    history
        .show()
        .join()
        .getBarriersList()
        .forEach(barrier -> history.release(barrier.getName()).join());
  }

  @Override
  public void close() {
    tools.values().forEach(Background::close);
    mirror.ifPresent(EmbeddedCluster::close);
  }
}
