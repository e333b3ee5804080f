package io.quorate.datamove;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.ChangeFeed;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.ChangeSinkOptions;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.json.BytesWriter;
import io.quorate.client.placement.PlacementException;
import io.quorate.datamove.archive.ArchiveCheck;
import io.quorate.datamove.archive.ArchiveLoop;
import io.quorate.datamove.archive.ArchiveSource;
import io.quorate.datamove.backup.RestoreLoop;
import io.quorate.datamove.backup.RestoreOptions;
import io.quorate.datamove.mirror.ClusterTarget;
import io.quorate.datamove.mirror.MirrorLoop;
import io.quorate.datamove.mirror.MirrorTarget;
import io.quorate.datamove.sink.ChangeJson;
import io.quorate.datamove.sink.ChangeTargetLoop;
import io.quorate.datamove.sink.FileTarget;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.LimitedStorage;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.testing.AwkwardData;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Archives, mirrors and files of awkward data, each killed inside a revision that arrives in
 * fragments.
 */
class FeedsIT {
  /**
   * Deletions of one revision. {@code -Dquorate.test.deletions=300000} tries the size of a real
   * incident.
   */
  private static final int DELETIONS = Integer.getInteger("quorate.test.deletions", 25_000);

  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir
  Path directory;

  private final List<String> progress = new CopyOnWriteArrayList<>();

  private ArchiveLoop archive(TestCluster source, FileStorage storage) {
    return new ArchiveLoop(
        source.client(),
        new ArchiveLoop.Settings(storage, "default", HOUR, HOUR, HOUR, 2, 0),
        progress::add);
  }

  private MirrorLoop mirror(QuorateClient source, MirrorTarget target, String prefix, String into) {
    return new MirrorLoop(
        source,
        target,
        new MirrorLoop.Settings("default", Bytes.utf8(prefix), Bytes.utf8(into), HOUR),
        progress::add);
  }

  private static boolean isArchived(FileStorage storage, long revision) {
    try {
      return ArchiveCheck.run(storage).restorable().stream()
          .anyMatch(range -> range.to() >= revision);
    } catch (BackupException notYet) {
      return false;
    }
  }

  /** Returns an implementation that calls another one, after a hook that may throw. */
  private static <T> T intercepted(Class<T> type, T real, BiConsumer<String, Object[]> hook) {
    return type.cast(Proxy.newProxyInstance(
        type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
          hook.accept(method.getName(), arguments);
          try {
            return method.invoke(real, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        }));
  }

  @Test
  void anArchivePassesALargeRevisionAndRestoresEverything() throws Exception {
    LimitedStorage disk =
        new LimitedStorage(new DirectoryStorage(directory.resolve("disk")), Long.MAX_VALUE);
    // Its files cannot grow, as in S3.
    FileStorage bucket = intercepted(
        FileStorage.class,
        new DirectoryStorage(directory.resolve("bucket")),
        (method, arguments) -> {});
    AwkwardData.Content expected;
    try (TestCluster source = TestCluster.start()) {
      source.data.writeMany(DELETIONS);
      long before = source.client().snapshot().join().revision();
      try (Background first = new Background(archive(source, disk)::run);
          Background second = new Background(archive(source, bucket)::run)) {
        first.until(() -> isArchived(disk, before));
        second.until(() -> isArchived(bucket, before));
        disk.setFree(2 << 20);
        long deleted = source.data.deleteMany();
        first.until(() -> progress.stream().anyMatch(line -> line.contains("No space left")));
        assertThat(isArchived(disk, deleted))
            .as("a part of the revision does not count")
            .isFalse();
        second.until(() -> isArchived(bucket, deleted));
      }
      assertThat(barriers(source.client()))
          .as("two archives with the same name")
          .hasSize(2);
      disk.setFree(Long.MAX_VALUE);
      expected = source
          .data
          .write(TestCluster.REQUEST_BYTES)
          .addUsers()
          .addRoles()
          .enableAuth()
          .read();
      long last = source
          .client()
          .put(Bytes.utf8("quorate.test/last"), Bytes.EMPTY)
          .join()
          .revision();
      for (FileStorage storage : List.of(disk, bucket)) {
        try (Background again = new Background(archive(source, storage)::run)) {
          again.until(() -> isArchived(storage, last)
              && storage.list().stream().anyMatch(file -> file.name().startsWith("auth-")));
        }
        assertThat(ArchiveCheck.run(storage).bases()).isOne();
      }
    }
    assertThat(ArchiveCheck.run(bucket).changes())
        .isEqualTo(ArchiveCheck.run(disk).changes())
        .isGreaterThan(DELETIONS);
    for (FileStorage storage : List.of(disk, bucket)) {
      try (TestCluster target = TestCluster.start();
          ArchiveSource archive = ArchiveSource.at(storage, 0)) {
        new RestoreLoop(target.client(), archive, RestoreOptions.DEFAULT, line -> {}).run();
        // A lease without keys reaches the archive only with a base backup.
        expected.leases().values().removeIf(ttl -> ttl == 5_000);
        target.assertHas(expected);
      }
    }
  }

  /** Returns the names of the feeds that hold GC barriers. */
  private static Set<String> barriers(QuorateClient client) {
    return client.placement().history().show().join().getBarriersList().stream()
        .map(barrier -> barrier.getOwner())
        .filter(owner -> owner.startsWith("change feed"))
        .collect(Collectors.toSet());
  }

  /** Returns a target whose process dies instead of writing a certain checkpoint. */
  private static MirrorTarget killedAtCheckpoint(TestCluster target, Predicate<Checkpoint> when) {
    return intercepted(
        MirrorTarget.class, new ClusterTarget(target.client()), (method, arguments) -> {
          if (method.equals("write")
              && ((Map<?, ?>) arguments[0]).get(Bytes.utf8("quorate.mirror/default/checkpoint"))
                  instanceof Optional<?> value
              && when.test(Checkpoint.parse(
                  ((MirrorTarget.Value) value.orElseThrow()).bytes().toUtf8()))) {
            throw new IllegalStateException("killed");
          }
        });
  }

  @Test
  void aMirrorAndFilesPassALargeRevisionWithAKillInsideIt() throws Exception {
    try (TestCluster source = TestCluster.start();
        TestCluster target = TestCluster.start()) {
      source.data.write(TestCluster.REQUEST_BYTES).writeMany(DELETIONS);
      assertThatThrownBy(mirror(
              source.client(),
              killedAtCheckpoint(
                  target, at -> at.copyFrom().filter(key -> !key.isEmpty()).isPresent()),
              "",
              "")::run)
          .hasMessage("killed");
      long copied = source.client().snapshot().join().revision();
      long deleted = source.data.deleteMany();
      AtomicInteger inside = new AtomicInteger();
      assertThatThrownBy(mirror(
              source.client(),
              killedAtCheckpoint(
                  target, at -> at.isInsideRevision() && inside.incrementAndGet() == 2),
              "",
              "")::run)
          .hasMessage("killed");
      try (Background mirror = new Background(
          mirror(source.client(), new ClusterTarget(target.client()), "", "")::run)) {
        mirror.until(() -> checkpoint(target) >= deleted);
      }
      assertThat(target.data.values()).isEqualTo(source.data.values());
      filesHaveEachDeletionOnce(source.client(), copied, deleted);
    }
  }

  private static long checkpoint(TestCluster target) {
    return target
        .client()
        .get(Bytes.utf8("quorate.mirror/default/checkpoint"))
        .join()
        .map(kv -> Checkpoint.parse(kv.value().toUtf8()))
        .filter(Checkpoint::isCopied)
        .map(Checkpoint::revision)
        .orElse(0L);
  }

  private void filesHaveEachDeletionOnce(QuorateClient source, long from, long deleted)
      throws Exception {
    Path file = directory.resolve("changes-1-00000001.jsonl");
    Background.Task feed = () -> {
      try (FileTarget files =
          new FileTarget(directory, Long.MAX_VALUE, new ChangeJson(BytesWriter.TEXT))) {
        new ChangeTargetLoop(
                source,
                files,
                ChangeFeedOptions.of("files", KeyRange.ALL).from(Checkpoint.after(from)),
                1,
                ChangeSinkOptions.DEFAULT,
                progress::add)
            .run();
      }
    };
    Pattern complete = Pattern.compile("\"checkpoint\":\"(\\d+)\"}\n$");
    Callable<Boolean> passed = () -> {
      String text = Files.exists(file) ? Files.readString(file) : "";
      Matcher last = complete.matcher(text.substring(Math.max(0, text.length() - 100)));
      return last.find() && Long.parseLong(last.group(1)) >= deleted;
    };
    try (Background first = new Background(feed)) {
      first.until(passed);
    }
    // What a kill leaves: a checkpoint inside the revision, and a part of the next batch.
    String lines = Files.readString(file);
    int inside = lines.indexOf("\"checkpoint\":\"" + (deleted - 1) + "+");
    assertThat(inside).isPositive();
    Files.writeString(file, lines.substring(0, inside + 1_000));
    try (Background second = new Background(feed)) {
      second.until(passed);
    }
    assertThat(Files.readAllLines(file).stream()
            .filter(line -> line.startsWith("{\"type\":\"delete\""))
            .collect(Collectors.groupingBy(line -> line, Collectors.counting()))
            .values())
        .hasSize(DELETIONS)
        .containsOnly(1L);
  }

  @Test
  void aMirrorWaitsOutAnOutageAndBelongsToOneSource() throws Exception {
    try (TestCluster source = TestCluster.start();
        TestCluster target = TestCluster.start();
        QuorateClient impatient = QuorateClient.open(ClientConfig.of(source.processes.pdAddresses())
            .withTimeouts(Duration.ofSeconds(2), Duration.ofSeconds(1)))) {
      long first = source.client().put(Bytes.utf8("a/1"), Bytes.EMPTY).join().revision();
      try (Background mirror = new Background(
              mirror(impatient, new ClusterTarget(target.client()), "a/", "b/")::run);
          Background local = new Background(
              mirror(source.client(), new ClusterTarget(source.client()), "a/", "c/")::run)) {
        mirror.until(() -> checkpoint(target) >= first);
        local.until(() -> checkpoint(source) >= first);
        assertThat(barriers(source.client()))
            .as("two mirrors with the same name")
            .hasSize(2);
        source.processes.stopPd(1);
        mirror.until(() -> progress.stream()
            .anyMatch(line ->
                line.startsWith("stalled: no progress") && line.endsWith("does not respond")));
        source.processes.startPd(1);
        source.processes.awaitReady(TestCluster.TIMEOUT);
        source.client().put(Bytes.utf8("a/2"), Bytes.EMPTY).join();
        mirror.until(() -> target.data.has("b/2"));
        local.until(() -> source.data.has("c/2"));
      }
      assertThatThrownBy(
              mirror(target.client(), new ClusterTarget(source.client()), "a/", "c/")::run)
          .hasMessageContaining("has changes of another cluster");
      assertThatThrownBy(
              mirror(source.client(), new ClusterTarget(target.client()), "x/", "b/")::run)
          .hasMessageContaining("has changes of the keys");
      assertThatThrownBy(
              mirror(source.client(), new ClusterTarget(target.client()), "a/", "x/")::run)
          .hasMessageContaining("writes to the prefix b/");
      assertThatThrownBy(
              mirror(source.client(), new ClusterTarget(source.client()), "a/", "a/b/")::run)
          .hasMessageContaining("the target is the source");
      aFeedContinuesUnderTheBarrierOfAnOlderVersion(source.client());
      source.data.addUsers().enableAuth();
      assertThatThrownBy(new MirrorLoop(
              source.client(),
              target.client(),
              new MirrorLoop.Settings("new", Bytes.EMPTY, Bytes.utf8("n/"), HOUR),
              progress::add)::run)
          .hasMessageContaining("--without-auth");
    }
  }

  private static void aFeedContinuesUnderTheBarrierOfAnOlderVersion(QuorateClient client)
      throws InterruptedException {
    KeyRange range = KeyRange.prefix(Bytes.utf8("old/"));
    Checkpoint start = Checkpoint.after(client.snapshot().join().revision());
    ChangeFeed.open(client, ChangeFeedOptions.of("old", range).from(start)).close();
    client.put(Bytes.utf8("old/1"), Bytes.EMPTY).join();
    client
        .compact(client.put(Bytes.utf8("old/2"), Bytes.EMPTY).join().revision())
        .join();
    assertThatThrownBy(
            () -> ChangeFeed.open(client, ChangeFeedOptions.of("other#1", range).from(start)))
        .hasCauseInstanceOf(PlacementException.class);
    ChangeFeed feed =
        ChangeFeed.open(client, ChangeFeedOptions.of("old#1", range).from(start));
    assertThat(feed.poll(TestCluster.TIMEOUT).orElseThrow().changes().get(0).key())
        .isEqualTo(Bytes.utf8("old/1"));
    feed.end();
    assertThat(barriers(client)).contains("change feed old");
  }
}
