package io.quorate.raft.storage;

import io.quorate.file.FileStatus;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * A placeholder file on disk. When it is deleted, a full disk has the space that a restart and
 * deletes need. Owned by {@link DiskSpaceLoop}. Not thread-safe; blocks on disk I/O.
 */
final class BallastStore {
  static final String FILE = "ballast";

  /** Maximum size that is synced at once, so that the file does not delay the syncs of the log. */
  private static final int CHUNK = 4 << 20;

  private static final int BUFFER = 64 << 10;

  private final Path file;

  BallastStore(Path directory) {
    this.file = directory.resolve(FILE);
  }

  long size() throws IOException {
    return FileStatus.exists(file) ? Files.size(file) : 0;
  }

  /** Extends the file by at most one chunk. */
  void grow(long missing) throws IOException {
    // Random data: a file system with compression would not reserve space for zeros.
    SplittableRandom random = new SplittableRandom(missing);
    long[] words = new long[BUFFER / Long.BYTES];
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER).order(ByteOrder.nativeOrder());
    try (FileOutputStream out = new FileOutputStream(file.toFile(), /* append= */ true)) {
      for (long left = Math.min(CHUNK, missing); left > 0; left -= BUFFER) {
        Arrays.setAll(words, any -> random.nextLong());
        buffer.asLongBuffer().put(words);
        out.write(buffer.array(), 0, (int) Math.min(BUFFER, left));
      }
      // Otherwise the kernel writes all chunks at once, half a minute after the start.
      out.getFD().sync();
    }
  }

  void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}
