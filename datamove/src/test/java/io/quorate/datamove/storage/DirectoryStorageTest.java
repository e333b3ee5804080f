package io.quorate.datamove.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStorageTest {
  @Test
  void onlyTheDirectoryItselfMayBeALink(@TempDir Path root) throws IOException {
    Path foreign = Files.createDirectory(root.resolve("foreign"));
    Files.writeString(foreign.resolve("keys"), "secret");
    Path own = Files.createDirectory(root.resolve("own"));
    Files.writeString(own.resolve("manifest"), "mine");
    Files.createSymbolicLink(own.resolve("keys"), foreign.resolve("keys"));
    Files.createSymbolicLink(own.resolve("base-1"), foreign);
    FileStorage storage = new DirectoryStorage(Files.createSymbolicLink(root.resolve("last"), own));

    try (InputStream in = storage.read("manifest")) {
      assertThat(in).hasContent("mine");
    }
    assertThatThrownBy(() -> storage.read("keys")).hasMessageContaining("is a symbolic link");
    assertThatThrownBy(() -> storage.read("base-1/keys")).hasMessageContaining("symbolic link");
    assertThatThrownBy(() -> storage.folder("base-1")).hasMessageContaining("is a symbolic link");
  }
}
