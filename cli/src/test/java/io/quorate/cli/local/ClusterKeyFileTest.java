package io.quorate.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.auth.ClusterKey;
import io.quorate.cli.server.KeyOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cluster key file created by {@code dev} and {@code cluster start}. */
class ClusterKeyFileTest {
  @TempDir
  private Path directory;

  @Test
  void itIsMadeOnceAndOnlyItsOwnerReadsIt() throws Exception {
    Path file = ClusterKeyFile.makeIfOwn(ClusterKeyFile.path(directory.resolve("new")));
    String secret = Files.readString(file);
    assertThat(ClusterKey.read(file)).isNotNull();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(file.getParent()).isDirectoryContaining("glob:**/cluster-key");
    assertThat(Files.readString(ClusterKeyFile.makeIfOwn(file))).isEqualTo(secret);
  }

  @Test
  void aMissingKeyOfTheUserIsNotMade() {
    assertThat(ClusterKeyFile.makeIfOwn(directory.resolve("secret"))).doesNotExist();
  }

  @Test
  void byteOrderMarkIsNoticed() throws Exception {
    Path file = ClusterKeyFile.makeIfOwn(ClusterKeyFile.path(directory));
    assertThat(KeyOptions.hasByteOrderMark(file)).isFalse();
    Files.writeString(file, "\ufeff" + Files.readString(file));
    assertThat(KeyOptions.hasByteOrderMark(file)).isTrue();
  }
}
