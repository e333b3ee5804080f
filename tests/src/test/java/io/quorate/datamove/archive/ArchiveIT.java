package io.quorate.datamove.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeFeed;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.watch.WatchEvent;
import io.quorate.datamove.backup.PrefixRestore;
import io.quorate.datamove.backup.RestoreLoop;
import io.quorate.datamove.mirror.MirrorLoop;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.LimitedStorage;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Change feeds, archives and mirrors of one cluster with several regions, compared with reads at
 * named revisions.
 */
class ArchiveIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static EmbeddedCluster cluster;
  private static QuorateClient client;

  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final Random random = new Random(5);

  @TempDir
  Path directory;

  private FileStorage storage;

  @BeforeEach
  void open() {
    storage = new DirectoryStorage(directory);
  }

  /** A cancelled archive may still write. It must have ended before its directory is deleted. */
  @AfterEach
  void awaitLoops() throws InterruptedException {
    thread.shutdownNow();
    assertThat(thread.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
  }

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder().stores(1).splitKeys("k20", "k40", "k60").start();
    client = cluster.client();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Changes random keys, now and then several in one transaction; returns the last revision. */
  private long change(String prefix, int writes) {
    long revision = 0;
    for (int i = 0; i < writes; i++) {
      Bytes key = key(prefix);
      Bytes value = Bytes.utf8("v" + random.nextInt(1_000_000));
      revision = switch (random.nextInt(4)) {
        case 0 -> client.delete(key).join().revision();
        case 1 ->
          client
              .transact(txn -> {
                txn.put(key, value);
                txn.put(key(prefix), value);
                return txn.get(key);
              })
              .join()
              .revision();
        default -> client.put(key, value).join().revision();
      };
    }
    return revision;
  }

  private Bytes key(String prefix) {
    return Bytes.utf8(prefix + String.format(Locale.ROOT, "k%02d", random.nextInt(80)));
  }

  private static NavigableMap<Bytes, KeyValue> state(
      QuorateClient of, KeyRange range, long revision) {
    NavigableMap<Bytes, KeyValue> state = new TreeMap<>();
    (revision == 0
            ? of.range(range).join()
            : of.snapshotAt(revision).range(range, RangeOptions.DEFAULT).join())
        .kvs()
        .forEach(kv -> state.put(kv.key(), kv));
    return state;
  }

  @Test
  void aFeedDeliversACopyAndEveryChangeAlsoAfterACompaction() throws Exception {
    change("", 100);
    NavigableMap<Bytes, KeyValue> copy = new TreeMap<>();
    ChangeFeedOptions options = ChangeFeedOptions.of("test", KeyRange.ALL);
    Checkpoint stored = consume(options, copy, 0);
    // The consumer is down while the cluster compacts everything that it has not received.
    long last = change("", 200);
    client.compact(client.snapshot().join().revision()).join();
    last = Math.max(last, change("", 20));
    assertThat(consume(options.from(stored), copy, last).revision()).isGreaterThanOrEqualTo(last);
    assertThat(copy).isEqualTo(state(client, KeyRange.ALL, 0));
  }

  /** Applies a feed to a copy until it has reached a revision and the copy is complete. */
  private static Checkpoint consume(
      ChangeFeedOptions options, Map<Bytes, KeyValue> copy, long revision)
      throws InterruptedException {
    try (ChangeFeed feed = ChangeFeed.open(client, options)) {
      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      while (!feed.position().isCopied() || feed.position().revision() < revision) {
        assertThat(System.nanoTime()).as("%s", feed.position()).isLessThan(deadline);
        Optional<ChangeBatch> batch = feed.poll(Duration.ofSeconds(1));
        if (batch.isPresent()) {
          batch.get().copied().forEach(kv -> copy.put(kv.key(), kv));
          for (WatchEvent event : batch.get().changes()) {
            if (event.type() == WatchEvent.Type.PUT) {
              copy.put(event.key(), event.kv());
            } else {
              copy.remove(event.key());
            }
          }
          feed.commit(batch.get().checkpoint());
        }
      }
      return feed.position();
    }
  }

  @Test
  void everyArchivedRevisionCanBeRestored() throws Exception {
    ArchiveLoop.Settings settings = new ArchiveLoop.Settings(
        storage, "test", Duration.ofHours(1), Duration.ofDays(1), Duration.ofMinutes(5), 2, 0);
    change("", 50);
    Future<?> run = archive(settings);
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> !new ArchiveStore(storage).bases().isEmpty());
    List<Long> revisions = new ArrayList<>();
    for (int round = 0; round < 10; round++) {
      revisions.add(change("", 20));
    }
    // A second run continues where the first one was stopped.
    run.cancel(true);
    for (int round = 0; round < 10; round++) {
      revisions.add(change("", 20));
    }
    Future<?> second = archive(settings);
    long last = revisions.get(revisions.size() - 1);
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> new ArchiveStore(storage).timeline().baseFor(last).isPresent());
    second.cancel(true);
    assertThat(ArchiveCheck.run(storage).restorable()).hasSize(1);

    for (long revision : revisions) {
      try (ArchiveSource source = ArchiveSource.at(storage, revision)) {
        NavigableMap<Bytes, KeyValue> archived = new TreeMap<>();
        source.manifest().files().forEach(file -> {
          source.verify(file);
          source.read(file, kvs -> kvs.forEach(kv -> archived.put(kv.key(), kv)));
        });
        assertThat(archived).isEqualTo(state(client, KeyRange.ALL, revision));
        assertThat(source.manifest().keys()).isEqualTo(archived.size());
      }
    }
    assertThatThrownBy(() -> ArchiveSource.at(storage, Long.MAX_VALUE).close())
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("it has revisions");

    long middle = revisions.get(7);
    try (EmbeddedCluster other = EmbeddedCluster.builder().stores(1).start();
        ArchiveSource source = ArchiveSource.at(storage, middle)) {
      new RestoreLoop(other.client(), source, 2, 0, false, message -> {}).run();
      assertThat(state(other.client(), KeyRange.ALL, 0))
          .isEqualTo(state(client, KeyRange.ALL, middle));
      long restored =
          new PrefixRestore(other.client(), source, Bytes.utf8("k3"), Bytes.utf8("old/")).run();
      assertThat(restored)
          .isEqualTo(state(client, KeyRange.prefix(Bytes.utf8("k3")), middle).size());
    }
  }

  @Test
  void anArchiveContinuesWhenAFullDiskHasSpaceAgain() {
    LimitedStorage disk = new LimitedStorage(new DirectoryStorage(directory), Long.MAX_VALUE);
    ArchiveLoop.Settings settings = new ArchiveLoop.Settings(
        disk, "disk", Duration.ofHours(1), Duration.ofDays(1), Duration.ofMinutes(5), 2, 0);
    ArchiveStore store = new ArchiveStore(disk);
    BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    Future<?> run = thread.submit(() -> new ArchiveLoop(client, settings, messages::add).run());
    Awaitility.await().atMost(TIMEOUT).until(() -> !store.bases().isEmpty());
    // There is no file of changes yet.
    disk.setFree(0);
    long last = change("", 20);
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> messages.stream().anyMatch(text -> text.contains("No space left on device")));
    assertThat(ArchiveCheck.run(disk).restorable()).hasSize(1);
    disk.setFree(Long.MAX_VALUE);
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> store.timeline().baseFor(last).isPresent());
    run.cancel(true);
    assertThat(store.timeline().restorable()).hasSize(1);
  }

  private Future<?> archive(ArchiveLoop.Settings settings) {
    return thread.submit(() -> new ArchiveLoop(client, settings, message -> {}).run());
  }

  @Test
  void aMirrorFollowsAndContinuesAfterAStop() throws Exception {
    change("m/", 50);
    MirrorLoop.Settings settings = new MirrorLoop.Settings(
        "test", Bytes.utf8("m/"), Bytes.utf8("copy/"), Duration.ofMinutes(5));
    try (EmbeddedCluster other =
        EmbeddedCluster.builder().stores(1).splitKeys("copy/k40").start()) {
      for (int run = 0; run < 3; run++) {
        Future<?> mirror = thread.submit(() -> {
          new MirrorLoop(client, other.client(), settings, message -> {}).run();
          return null;
        });
        change("m/", 50);
        Awaitility.await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () -> assertThat(values(other.client(), "copy/")).isEqualTo(values(client, "m/")));
        mirror.cancel(true);
        change("m/", 50);
      }
    }
  }

  private static Map<Bytes, Bytes> values(QuorateClient of, String prefix) {
    Map<Bytes, Bytes> values = new TreeMap<>();
    state(of, KeyRange.prefix(Bytes.utf8(prefix)), 0)
        .forEach((key, kv) -> values.put(key.slice(prefix.length(), key.length()), kv.value()));
    return values;
  }

  @Test
  void aCorruptArchiveIsRefusedWithTheFile() throws Exception {
    ArchiveStore store = new ArchiveStore(storage);
    try (ChangeWriter file = store.write(4)) {
      file.append(List.of(
          new KeyValue(Bytes.utf8("a"), Bytes.utf8("1"), 5, 5, 1, 0),
          ArchiveRecord.checkpoint(6, 1_000)));
    }
    Path file = directory.resolve(store.changes().get(0).name());
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
    assertThatThrownBy(() -> ArchiveCheck.run(storage))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("changes-4-6.qca is corrupt");
  }
}
