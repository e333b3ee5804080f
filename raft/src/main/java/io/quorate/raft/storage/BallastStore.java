package io.quorate.raft.storage;

import io.quorate.file.FileStatus;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;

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
    int length = (int) Math.min(CHUNK, missing);
    ByteBuffer chunk = ByteBuffer.allocate(length + Long.BYTES);
    // Random data: a file system with compression would not reserve space for zeros.
    SplittableRandom random = new SplittableRandom(missing);
    while (chunk.position() < length) {
      chunk.putLong(random.nextLong());
    }
    try (FileOutputStream out = new FileOutputStream(file.toFile(), /* append= */ true)) {
      out.write(chunk.array(), 0, length);
      // Otherwise the kernel writes all chunks at once, half a minute after the start.
      out.getFD().sync();
    }
  }

  void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}
