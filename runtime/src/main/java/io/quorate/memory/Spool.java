package io.quorate.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.admission.FairShare;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits the temporary files that hold data which are too large for memory. Together they take at
 * most half of the free space of their disk. Internal. Thread-safe.
 */
public final class Spool {
  /** Two messages of gRPC's maximum size. */
  private static final long DEFAULT_BYTES = 4L << 30;

  private final Path directory;
  private final long limit;
  private final AtomicLong used = new AtomicLong();
  private final @Nullable Spool whole;
  private final SpoolWriter writer;

  @GuardedBy("this")
  private @Nullable SpoolBlocks blocks;

  /**
   * Creates a spool.
   *
   * @param directory must exist
   * @param limit maximum size of all files in bytes
   */
  public Spool(Path directory, long limit) {
    this(directory, limit, null);
  }

  private Spool(Path directory, long limit, @Nullable Spool whole) {
    this.whole = whole;
    this.writer = whole == null ? new SpoolWriter() : whole.writer;
    this.directory = directory;
    this.limit = limit;
  }

  /** Returns a spool of 4 GiB in an existing directory. */
  public static Spool in(Path directory) {
    return new Spool(directory, DEFAULT_BYTES);
  }

  /** Returns a spool in an existing directory that only the free space limits. */
  public static Spool unlimited(Path directory) {
    return new Spool(directory, Long.MAX_VALUE);
  }

  /** Returns a spool of 4 GiB in {@code java.io.tmpdir}. */
  public static Spool temporary() {
    return in(Path.of(System.getProperty("java.io.tmpdir")));
  }

  /** Returns the {@link FairShare} of one tenant. */
  Spool share() {
    return new Spool(directory, FairShare.available(limit, 0, 0), this);
  }

  /** Returns a new, empty file. The caller must close it. */
  public SpoolFile create() {
    return new SpoolFile(this);
  }

  /** Returns a new, empty queue. All queues together take at most half of this spool. */
  public synchronized SpoolQueue newQueue() {
    if (blocks == null) {
      blocks = new SpoolBlocks(new Spool(directory, limit / 2, this));
    }
    return new SpoolQueue(writer, blocks);
  }

  /** Returns the size of all files in bytes. */
  public long used() {
    return used.get();
  }

  /** Opens a file. On Unix it has no name afterwards, so that a crash leaves no data behind. */
  FileChannel open() throws IOException {
    return FileChannel.open(
        Files.createTempFile(directory, "spool-", ".tmp"),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  void reserve(long bytes) throws IOException {
    if (whole != null) {
      whole.reserve(bytes);
    }
    long own = used.get();
    long share =
        whole == null ? limit : own + FairShare.available(whole.limit, whole.used() - bytes, own);
    long allowed = Math.min(Math.min(limit, share), directory.toFile().getUsableSpace());
    if (used.addAndGet(bytes) > allowed) {
      release(bytes);
      throw new IOException("temporary files in " + directory + " would exceed " + allowed
          + " bytes (at most " + limit + ", and half of the free space)");
    }
  }

  void release(long bytes) {
    used.addAndGet(-bytes);
    if (whole != null) {
      whole.release(bytes);
    }
  }
}
