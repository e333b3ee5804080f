package io.quorate.bench.setup;

import io.quorate.file.Directories;
import java.nio.file.Path;

/**
 * Temporary directory for the databases of a benchmark. It is deleted with its content when it is
 * closed. Owned by the benchmark's thread.
 */
public record ScratchDirectory(Path path) implements AutoCloseable {
  @Override
  public void close() {
    Directories.delete(path);
  }
}
