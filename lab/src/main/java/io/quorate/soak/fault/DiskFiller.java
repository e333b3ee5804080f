package io.quorate.soak.fault;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Fills a file system with one file, and deletes it again. Thread-safe.
 *
 * @param directory directory on that file system
 */
public record DiskFiller(Path directory) {
  private static final String FILE = "soak-filler";
  /** Space that the file system needs for the metadata of the file. */
  private static final long BLOCK_BYTES = 64 << 10;

  /**
   * Fills the file system except for a few blocks. Concurrent writes of other processes may make
   * the largest size fail. It then tries a smaller size.
   */
  public void fill() {
    Path file = directory.resolve(FILE);
    for (long left = free(); left > BLOCK_BYTES; left = free() - BLOCK_BYTES) {
      long size = Files.exists(file) ? size(file) : 0;
      try {
        ExternalCommand.run("fallocate", "-l", Long.toString(size + left), file.toString());
      } catch (IllegalStateException e) {
        if (size(file) == size) {
          return;
        }
      }
    }
  }

  public void restore() {
    try {
      Files.deleteIfExists(directory.resolve(FILE));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private long free() {
    return directory.toFile().getUsableSpace();
  }

  private static long size(Path file) {
    return file.toFile().length();
  }
}
