package io.quorate.cli;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Files that released builds have written. */
public final class ReleasedFiles {
  /** Has a directory for each release, named by its commit. */
  public static final Path ROOT = Path.of("src/test/resources/released");

  private ReleasedFiles() {}

  /** Copies the content of a zip file into an existing directory. */
  public static void unpack(Path file, Path directory) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(file);
        Stream<Path> entries = Files.walk(zip.getPath("/"))) {
      for (Path entry : entries.skip(1).toList()) {
        Files.copy(entry, directory.resolve(entry.toString().substring(1)));
      }
    }
  }
}
