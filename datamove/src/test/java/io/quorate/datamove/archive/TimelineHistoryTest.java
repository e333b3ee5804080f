package io.quorate.datamove.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyValue;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.EmptyBackup;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.LockLostException;
import io.quorate.datamove.transfer.RestoredSource;
import io.quorate.model.Bytes;
import io.quorate.proto.ClusterEpoch;
import io.quorate.proto.InboundCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which clusters continue an archive, and what their files restore. */
class TimelineHistoryTest {
  private static final ArchivedCluster OLD = cluster(0xa0, InboundCopy.getDefaultInstance());

  @TempDir
  Path directory;

  private FileStorage storage;
  private TimelineHistory history;

  @BeforeEach
  void open() {
    storage = new DirectoryStorage(directory);
    history = new TimelineHistory(storage);
  }

  private static ArchivedCluster cluster(long id, InboundCopy copy) {
    return new ArchivedCluster(id, 0, "default", ClusterEpoch.getDefaultInstance(), copy);
  }

  private static ArchivedCluster restored(long id, ArchivedCluster from, long revision) {
    return cluster(
        id,
        InboundCopy.newBuilder()
            .setSource(new RestoredSource(1, revision, from.keyspace()).text())
            .setFirstRevision(revision + 1_000_000_000)
            .build());
  }

  private static ArchivedCluster recovered(ArchivedCluster before, long epoch, long first) {
    return new ArchivedCluster(
        before.cluster(),
        0,
        "default",
        ClusterEpoch.newBuilder()
            .setId(epoch)
            .setFirstRevision(first)
            .setPreviousFirstRevision(before.epoch().getFirstRevision())
            .build(),
        before.copy());
  }

  private ArchiveStore store(int timeline) {
    return new ArchiveStore(TimelineStorage.of(storage, timeline));
  }

  private void archive(int timeline, ArchivedCluster cluster, long from, long to) {
    EmptyBackup.write(store(timeline).nextBase(), from, cluster.keyspace());
    changes(timeline, cluster, from, to);
  }

  /** Each revision has a key that names its cluster. */
  private void changes(int timeline, ArchivedCluster cluster, long from, long to) {
    try (ChangeWriter out = store(timeline).write(from)) {
      for (long revision = from + 1; revision <= to; revision++) {
        Bytes key = Bytes.utf8(cluster.keyspace() + "/" + revision);
        out.append(List.of(
            new KeyValue(key, key, revision, revision, 1, 0),
            ArchiveRecord.checkpoint(revision, revision)));
      }
    }
  }

  private List<String> keys(long revision, int timeline) {
    List<String> keys = new ArrayList<>();
    try (BackupSource source = ArchiveContents.at(
            storage, new ArchivePoint(revision, Optional.empty(), timeline, false))
        .open("default", 0)) {
      source
          .manifest()
          .files()
          .forEach(file ->
              source.read(file, kvs -> kvs.forEach(kv -> keys.add(kv.key().toUtf8()))));
    }
    return keys;
  }

  private void assertRefused(ArchivedCluster cluster) {
    List<FileStorage.Entry> before = storage.list();
    assertThatThrownBy(() -> history.enter(cluster, 0))
        .hasMessageContainingAll("empty directory", "--take-over-timeline");
    assertThat(storage.list()).containsExactlyInAnyOrderElementsOf(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lateFilesOfAPredecessorChangeNoRestore(boolean ofEarlierRelease) {
    if (!ofEarlierRelease) {
      assertThat(history.enter(OLD, 0)).isOne();
    }
    archive(1, OLD, 10, 13);
    ArchivedCluster standby = restored(0xb0, OLD, 12);
    try (FileStorage.WriterLock frozen = history.lock(1, "lock")) {
      assertThat(history.enter(standby, 1)).isEqualTo(2);
      history.lock(2, "lock").close();
      assertThatThrownBy(frozen::check).isInstanceOf(LockLostException.class);
    }
    assertThat(ArchiveCheck.run(storage).complete()).isFalse();
    assertThatThrownBy(() -> keys(0, 0)).hasMessageContaining("--to-revision");

    archive(2, standby, 14, 16);
    changes(1, OLD, 13, 15);
    archive(1, OLD, 15, 19);

    assertThat(ArchiveCheck.run(storage).restorable())
        .containsExactly(new ArchiveCheck.Range(10, 12), new ArchiveCheck.Range(14, 16));
    assertThat(keys(0, 0)).containsExactly("b0/15", "b0/16");
    assertThat(keys(12, 0)).containsExactly("a0/11", "a0/12");
    assertThatThrownBy(() -> keys(13, 0)).hasMessageContaining("--timeline");
    assertThat(keys(13, 1)).containsExactly("a0/11", "a0/12", "a0/13");

    history.deleteBefore(2);
    assertThat(ArchiveCheck.run(storage).restorable()).hasSize(1);
    assertThat(history.enter(standby, 0)).isEqualTo(2);
  }

  @Test
  void anotherClusterContinuesOnlyByATakeOver() {
    archive(1, OLD, 10, 13);
    assertRefused(cluster(0xc0, InboundCopy.getDefaultInstance()));
    assertThat(history.enter(OLD, 0)).isOne();

    ArchivedCluster standby = restored(0xb0, OLD, 13);
    assertRefused(standby);
    assertThat(history.enter(standby, 1)).isEqualTo(2);
    assertRefused(OLD);
    assertRefused(recovered(OLD, 1, 1_000));
    assertRefused(restored(0xc0, OLD, 13));

    assertThat(history.enter(recovered(standby, 1, 1_000), 0)).isEqualTo(3);
    assertRefused(standby);
    assertRefused(recovered(standby, 2, 2_000));

    assertThatThrownBy(() -> history.enter(OLD, 2)).hasMessageContaining("--take-over-timeline 3");
    assertThat(history.enter(OLD, 3)).isEqualTo(4);
    assertThat(history.enter(OLD, 3)).isEqualTo(4);
    assertRefused(standby);
  }

  @Test
  void aClusterThatWasRestoredFromAnEarlierTimelineSharesOnlyThatHistory() {
    history.enter(OLD, 0);
    archive(1, OLD, 10, 15);
    ArchivedCluster abandoned = restored(0xb0, OLD, 14);
    history.enter(abandoned, 1);
    archive(2, abandoned, 100, 102);
    ArchivedCluster earlier = restored(0xc0, OLD, 12);
    history.enter(earlier, 2);
    archive(3, earlier, 200, 201);

    assertThat(ArchiveCheck.run(storage).restorable())
        .containsExactly(new ArchiveCheck.Range(10, 12), new ArchiveCheck.Range(200, 201));
    assertThatThrownBy(() -> ArchiveSource.revisionAt(storage, Instant.ofEpochMilli(300)))
        .hasMessageContaining("ends at");
    assertThat(ArchiveSource.revisionAt(storage, Instant.ofEpochMilli(101))).isEqualTo(12);
    try (ArchiveSource source = ArchiveSource.at(storage, 11)) {
      assertThat(source.newestRevision()).isEqualTo(201);
    }
  }

  @Test
  void aClaimWithoutARecordKeepsRivalsOut() throws IOException {
    archive(1, OLD, 10, 13);
    ArchivedCluster first = restored(0xb0, OLD, 13);
    history.enter(first, 1);
    Files.delete(directory.resolve("timeline-2.json"));

    ArchivedCluster second = restored(0xc0, OLD, 13);
    assertRefused(second);
    assertThat(history.enter(second, 1)).isEqualTo(3);
    assertRefused(first);
  }

  @Test
  void noFlippedBitChangesARecord() throws IOException {
    history.enter(OLD, 0);
    Optional<TimelineRecord> written = history.find(1);
    Path file = directory.resolve("timeline-1.json");
    byte[] content = Files.readAllBytes(file);
    for (int bit = 0; bit < 8 * content.length; bit++) {
      byte[] flipped = content.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      Files.write(file, flipped);
      assertThatThrownBy(() -> history.find(1)).hasMessageContaining("corrupt");
    }
    Files.write(file, content);
    assertThat(history.find(1)).isEqualTo(written);
  }
}
