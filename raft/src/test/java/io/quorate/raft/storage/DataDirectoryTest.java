package io.quorate.raft.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.Protocol;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
  @TempDir
  private Path directory;

  private DataDirectory open() {
    return DataDirectory.open(directory, "identity", "store");
  }

  @Test
  void replacesTheIdentityAsAWhole() throws Exception {
    try (DataDirectory data = open()) {
      assertThat(data.readIdentity()).isEmpty();
      data.writeIdentity("first, and longer".getBytes(UTF_8));
      data.writeIdentity("second".getBytes(UTF_8));
    }
    Files.writeString(directory.resolve("db"), "");
    try (DataDirectory data = open()) {
      assertThat(data.readIdentity()).hasValue("second".getBytes(UTF_8));
    }
  }

  /** Returns the format as the stores and PDs of release 0.8 and older read it. */
  private String formatForOlderReleases() throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(Files.readString(directory.resolve("identity"))));
    return properties.getProperty("format");
  }

  @Test
  void olderReleasesRefuseTheDirectoryOnlyAboveTheirLevel() throws Exception {
    try (DataDirectory data = open()) {
      data.writeIdentity("format=1\n".getBytes(UTF_8));
      data.recordLevel(14);
      assertThat(formatForOlderReleases()).isEqualTo("1");
      data.recordLevel(15);
    }
    try (DataDirectory data = open()) {
      // A log is replayed from a lower level.
      data.recordLevel(14);
      data.writeIdentity("format=1\nname=\u00e4\n".getBytes(UTF_8));
      assertThat(data.readIdentity()).hasValue("format=1\nname=\u00e4\n".getBytes(UTF_8));
    }
    assertThat(formatForOlderReleases()).isEqualTo("2 (feature level 15)");
  }

  @Test
  void refusesALaterOrCorruptLevel() throws Exception {
    int later = Protocol.FEATURE_LEVEL_MAX + 1;
    try (DataDirectory data = open()) {
      data.writeIdentity("format=1\n".getBytes(UTF_8));
      data.recordLevel(later);
    }
    Files.createFile(Files.createDirectory(directory.resolve("db")).resolve("CURRENT"));
    assertThatThrownBy(this::open).hasMessageContaining("has feature level " + later);
    assertThatThrownBy(() -> DatabaseReader.open(directory))
        .hasMessageContaining("has feature level " + later);

    Path identity = directory.resolve("identity");
    Files.writeString(identity, Files.readString(identity).replace("level " + later, "level 12"));
    assertThatThrownBy(this::open).hasMessageContaining("is corrupt");
  }

  @Test
  void ignoresAnIdentityThatWasNotWrittenToTheEnd() throws Exception {
    Files.writeString(directory.resolve("identity.new"), "sec");
    try (DataDirectory data = open()) {
      assertThat(data.readIdentity()).isEmpty();
    }
  }

  @Test
  void refusesASecondProcessAndForeignFiles() throws Exception {
    try (DataDirectory first = open()) {
      assertThat(first.path()).isEqualTo(directory);
      assertThatThrownBy(this::open)
          .isInstanceOf(DataDirectory.RefusedException.class)
          .hasMessageContaining("in use by another process");
    }
    Files.writeString(directory.resolve("photo.jpg"), "");
    assertThatThrownBy(this::open)
        .isInstanceOf(DataDirectory.RefusedException.class)
        .hasMessageContaining(
            "holds 'photo.jpg' but no store identity: choose an empty --data-dir");
  }
}
