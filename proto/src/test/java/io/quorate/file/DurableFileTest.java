package io.quorate.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.FileSyncs;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFileTest {
  @Test
  void syncsTheContentAndThenEveryNewName(@TempDir Path root) throws IOException {
    Path directory = root.resolve("a/b");

    assertThat(FileSyncs.during(() -> {
          DurableFile.createDirectories(directory);
          DurableFile.replace(directory.resolve("file"), new byte[] {1});
        }))
        .containsExactly(root, root.resolve("a"), directory.resolve("file.new"), directory);
  }
}
