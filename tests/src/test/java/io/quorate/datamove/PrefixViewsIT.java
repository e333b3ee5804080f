package io.quorate.datamove;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.BulkImport;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.PutOptions;
import io.quorate.client.backup.BackupException;
import io.quorate.client.typed.PrefixClient;
import io.quorate.datamove.archive.ArchiveSource;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies a prefix view that spans regions, and shares them with other keys, into other views. */
class PrefixViewsIT {
  private static final List<Bytes> KEYS =
      List.of(Bytes.fromHex("00"), utf8("a"), utf8("m"), utf8("z"), Bytes.fromHex("ffff"));
  private static EmbeddedCluster cluster;
  private static KvClient source;

  @TempDir
  Path directory;

  /** Records the revision up to which a feed has stored all changes. */
  private static final class Followed implements ProgressListener {
    final AtomicLong revision = new AtomicLong();

    @Override
    public void onFollowing(long stored, long behind) {
      revision.set(stored);
    }
  }

  @BeforeAll
  static void start(@TempDir Path temporary) throws Exception {
    cluster = EmbeddedCluster.builder().stores(1).splitKeys("r", "s/m", "t").start();
    source = view("s/");
    cluster
        .client()
        .putAll(Map.of(utf8("s."), utf8("before"), utf8("s0"), utf8("after")))
        .join();
    try (BulkImport load = BulkImport.open(source, temporary)) {
      for (Bytes key : KEYS) {
        load.add(key, key);
      }
      load.run(BulkImport.Options.DEFAULT, progress -> {});
    }
    assertThat(content(source).keySet()).containsExactlyInAnyOrderElementsOf(KEYS);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static KvClient view(String prefix) {
    return PrefixClient.of(cluster.client(), utf8(prefix));
  }

  private static Map<Bytes, Bytes> content(KvClient client) {
    return client.range(KeyRange.ALL).join().kvs().stream()
        .collect(Collectors.toMap(KeyValue::key, KeyValue::value));
  }

  @Test
  void aBackupHasOnlyTheKeysAndLeasesOfTheView() {
    long lease = source.leases().grant(600).join().id();
    source.leases().grant(600).join();
    source.put(utf8("leased"), utf8("1"), PutOptions.DEFAULT.withLease(lease)).join();
    source.put(utf8("timed"), utf8("1"), Duration.ofHours(1)).join();
    FileStorage place = new DirectoryStorage(directory);
    Backup.Result backup = Backup.of(source, place).run();
    assertThat(backup.leases()).isEqualTo(1);
    assertThat(backup.files()).isEqualTo(2);

    KvClient copy = view("restored/");
    assertThat(Restore.of(place, copy).run().keys()).isEqualTo(backup.keys());
    assertThat(content(copy)).isEqualTo(content(source));
    assertThat(copy.get(utf8("leased")).join().orElseThrow().lease()).isEqualTo(lease);
    assertThat(copy.get(utf8("timed")).join().orElseThrow().ttlMillis()).isPositive();
    assertThatThrownBy(() -> Restore.of(place, copy).run()).isInstanceOf(BackupException.class);
  }

  @Test
  void anArchiveAndAMirrorFollowTheView() {
    FileStorage place = new DirectoryStorage(directory);
    Followed archived = new Followed();
    Followed mirrored = new Followed();
    long last;
    try (Background archive = new Background(Archive.of(source, place).listener(archived)::run);
        Background mirror =
            new Background(Mirror.of(source, view("mirrored/")).listener(mirrored)::run)) {
      archive.until(() -> place.list().stream()
          .anyMatch(entry -> entry.isFolder()
              && place.folder(entry.name()).list().stream()
                  .anyMatch(file -> file.name().equals("manifest.json"))));
      source.delete(utf8("a")).join();
      cluster.client().put(utf8("s1"), utf8("outside")).join();
      last = source.put(utf8("new"), utf8("1")).join().revision();
      archive.until(() -> archived.revision.get() >= last);
      mirror.until(() -> mirrored.revision.get() >= last);
    }
    assertThat(content(view("mirrored/"))).isEqualTo(content(source));
    try (ArchiveSource state = ArchiveSource.at(place, last)) {
      Restore.of(state, view("archived/")).run();
    }
    assertThat(content(view("archived/"))).isEqualTo(content(source));
    assertThatThrownBy(() -> Archive.of(cluster.client(), place).run())
        .hasMessageContaining("the archive of the prefix s/");
    assertThatThrownBy(() -> Mirror.of(source, view("s/in/")).name("loop").run())
        .hasMessageContaining("overlap");
  }
}
