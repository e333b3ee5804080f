package io.quorate.raft.storage;

import io.quorate.file.FileStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;

/**
 * A placeholder file on disk. When it is deleted, a full disk has the space that a restart and deletes need. Owned by
 * {@link DiskSpaceLoop}. Not thread-safe; blocks on disk I/O.
 */
final class BallastStore {
  static final String FILE = "ballast";

  /** Maximum size of one write, so that the file does not delay the syncs of the log. */
  private static final int CHUNK = 4 << 20;

  private final Path file;

  BallastStore(Path directory) {
    this.file = directory.resolve(FILE);
  }

  long size() throws IOException {
    return FileStatus.exists(file) ? Files.size(file) : 0;
  }

  /** Extends the file by at most one chunk. */
  void grow(long missing) throws IOException {
    byte[] chunk = new byte[(int) Math.min(CHUNK, missing)];
    // Random data: a file system with compression would not reserve space for zeros.
    new Random(missing).nextBytes(chunk);
    try (OutputStream out =
        Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      out.write(chunk);
    }
  }

  void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}
