package io.quorate.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileStatusTest {
  @TempDir
  Path directory;

  @Test
  void aFailedCheckIsNotAMissingFile() throws IOException {
    Path loop = Files.createSymbolicLink(directory.resolve("loop"), directory.resolve("loop"));

    assertThatThrownBy(() -> FileStatus.exists(loop)).isInstanceOf(UncheckedIOException.class);
    assertThatThrownBy(() -> FileStatus.isDirectory(loop.resolve("below")))
        .isInstanceOf(UncheckedIOException.class);
  }

  @Test
  void nothingExistsBelowAFile() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));

    assertThat(FileStatus.exists(file)).isTrue();
    assertThat(FileStatus.isDirectory(file)).isFalse();
    assertThat(FileStatus.exists(file.resolve("a/b"))).isFalse();
    assertThat(FileStatus.exists(directory.resolve("missing"))).isFalse();
  }
}
