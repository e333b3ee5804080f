package io.quorate.datamove.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.datamove.backup.EmptyBackup;
import io.quorate.datamove.storage.DirectoryStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NamespaceArchivesTest {
  @TempDir
  Path directory;

  private void archive(String folder, long revision, long seconds) {
    ArchiveStore store = new ArchiveStore(new DirectoryStorage(directory).folder(folder));
    EmptyBackup.write(store.nextBase(), 1);
    try (ChangeWriter out = store.write(1)) {
      out.append(List.of(ArchiveRecord.checkpoint(revision, seconds * 1_000)));
    }
  }

  private long lastRevision() throws IOException {
    Files.writeString(directory.resolve("_archives.json"), """
        {"clusterId": 1, "archives": [
          {"folder": "default-0", "namespace": {"name": "default"}},
          {"folder": "shop-1", "namespace": {"name": "shop"}}]}
        """);
    return new NamespaceArchives(new DirectoryStorage(directory)).lastRevision();
  }

  @Test
  void archivesThatStoppedTogetherRestoreTheirCommonRevision() throws IOException {
    archive("default-0", 90, 1_002);
    archive("shop-1", 80, 1_000);

    assertThat(lastRevision()).isEqualTo(80);
  }

  @Test
  void oneStuckArchiveDoesNotRollTheOthersBack() throws IOException {
    archive("default-0", 90, 90_000);
    archive("shop-1", 20, 1_000);

    assertThat(lastRevision()).isEqualTo(90);
    NamespaceArchives.AtRevision found =
        new NamespaceArchives(new DirectoryStorage(directory)).at(90, line -> {});
    assertThat(found.restorable()).containsOnlyKeys("default");
    assertThat(found.lacking()).containsOnlyKeys("shop");
  }

  @Test
  void aStuckArchiveOfDefaultNeedsADecision() {
    archive("default-0", 20, 1_000);
    archive("shop-1", 90, 90_000);

    assertThatThrownBy(this::lastRevision)
        .hasMessageContainingAll("default-0 ends long before", "--to-revision 20");
  }
}
