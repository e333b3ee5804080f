package io.quorate.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the permissions of new files and directories. */
class OwnerOnlyTest {
  @TempDir
  private Path directory;

  private static String permissions(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  void newDirectoriesArePrivateAndExistingOnesUnchanged() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    DurableFile.createDirectories(directory.resolve("a/b"));

    assertThat(permissions(directory)).isEqualTo("rwxr-xr-x");
    assertThat(permissions(directory.resolve("a"))).isEqualTo("rwx------");
    assertThat(permissions(directory.resolve("a/b"))).isEqualTo("rwx------");
  }

  @Test
  void replacedFileIsPrivateAlsoAfterAnInterruptedAttempt() throws IOException {
    Path left = Files.writeString(directory.resolve("key.new"), "old");
    Files.setPosixFilePermissions(left, PosixFilePermissions.fromString("rw-rw-rw-"));
    DurableFile.replace(directory.resolve("key"), new byte[] {1});

    assertThat(directory.resolve("key")).hasBinaryContent(new byte[] {1});
    assertThat(permissions(directory.resolve("key"))).isEqualTo("rw-------");
  }
}
