package io.quorate.raft.storage;

import io.quorate.api.Internal;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Size and free space of the file system that contains a data directory. Immutable.
 *
 * @param capacity total size in bytes
 * @param available bytes that this process can still write
 * @hidden
 */
@Internal
public record DiskSpace(long capacity, long available) {
  /** Reads the space of a directory's file system. Blocks on disk I/O. */
  @FunctionalInterface
  public interface Reader {
    DiskSpace read(Path directory) throws IOException;
  }

  /** Reads the space from the file system. */
  public static DiskSpace of(Path directory) throws IOException {
    // Not FileStore: it needs the mount table, which a container may not have.
    File file = directory.toFile();
    long capacity = file.getTotalSpace();
    if (capacity == 0) {
      throw new IOException("cannot read the free space of " + directory);
    }
    return new DiskSpace(capacity, file.getUsableSpace());
  }
}
