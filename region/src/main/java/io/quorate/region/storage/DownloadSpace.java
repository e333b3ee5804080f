package io.quorate.region.storage;

import io.quorate.raft.storage.DiskSpace;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Keeps large snapshots that replace data from filling a store's disk. Their files are written
 * again after the installation, before the space of the old data returns. Thread-safe.
 */
public final class DownloadSpace {
  /** So much always passes: a store that is nearly full may need a snapshot to free its space. */
  private static final long UNCHECKED_BYTES = 1L << 30;

  private static final int MARGIN_DIVISOR = 20;

  private final Supplier<DiskSpace> disk;
  private final AtomicLong downloaded = new AtomicLong();

  DownloadSpace(Supplier<DiskSpace> disk) {
    this.disk = disk;
  }

  /**
   * Counts further bytes of a download, also if it fails. Blocks on disk I/O.
   *
   * @param own all bytes of this download, with the further ones
   * @throws IllegalStateException if the disk could not take all running downloads a second time
   */
  void add(long bytes, long own) {
    long all = downloaded.addAndGet(bytes);
    if (own > UNCHECKED_BYTES) {
      DiskSpace space = disk.get();
      if (space.available() - all < space.capacity() / MARGIN_DIVISOR) {
        throw new IllegalStateException("the disk has " + space.available()
            + " free bytes, too few to install snapshots of " + all + " bytes; the leader retries");
      }
    }
  }

  void release(long bytes) {
    downloaded.addAndGet(-bytes);
  }
}
