package io.quorate.soak.fault;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Faults reach only the disks that the soak test has mounted. The checks come before any external
 * program runs.
 */
class LoopDisksTest {
  @TempDir
  Path directory;

  @Test
  void ordinaryDirectoryIsNoDisk() throws IOException {
    Files.createDirectory(directory.resolve("store-1"));
    LoopDisks disks = new LoopDisks(directory);

    // The harmless one of the operations that share the check.
    assertThatThrownBy(() -> disks.unmount(List.of("store-1")))
        .hasMessageContaining("is not mounted from");
  }

  @Test
  void existingDataIsNotHiddenByANewDisk() throws IOException {
    Files.writeString(Files.createDirectory(directory.resolve("store-1")).resolve("identity"), "");

    assertThatThrownBy(() -> new LoopDisks(directory).open(List.of("store-1"), 1 << 20))
        .hasMessageContaining("choose a new --dir");
  }
}
