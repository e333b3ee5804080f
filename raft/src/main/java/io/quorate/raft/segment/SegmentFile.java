package io.quorate.raft.segment;

import io.quorate.file.OwnerOnly;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One file of the segmented log. All calls block on disk I/O on the calling thread. Writes must not
 * overlap; reads are thread-safe.
 *
 * <p>An asynchronous channel is used because an interrupted thread closes every other kind of
 * channel that it writes to.
 */
final class SegmentFile implements AutoCloseable {
  private static final AbstractExecutorService CALLER = new CallingThread();
  private static final Set<OpenOption> FILE =
      Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);

  /**
   * While the file is new, it is extended by as many zeros at a time. A sync is a third faster if
   * the file does not grow.
   */
  private static final ByteBuffer EXTENSION = ByteBuffer.allocateDirect(256 << 10);

  private final int number;
  private final Path path;
  private final AsynchronousFileChannel channel;
  private volatile long size;

  private SegmentFile(int number, Path path, AsynchronousFileChannel channel) throws IOException {
    this.number = number;
    this.path = path;
    this.channel = channel;
    this.size = channel.size();
  }

  static SegmentFile open(int number, Path path) throws IOException {
    return new SegmentFile(
        number, path, AsynchronousFileChannel.open(path, FILE, CALLER, OwnerOnly.ofFile(path)));
  }

  static SegmentFile openReadOnly(int number, Path path) throws IOException {
    return new SegmentFile(
        number, path, AsynchronousFileChannel.open(path, Set.of(StandardOpenOption.READ), CALLER));
  }

  /** Makes created, renamed and deleted files of a directory durable. */
  static void syncDirectory(Path directory) throws IOException {
    try (AsynchronousFileChannel names =
        AsynchronousFileChannel.open(directory, Set.of(StandardOpenOption.READ), CALLER)) {
      names.force(true);
    }
  }

  /**
   * Replaces the file by a synced copy of its first bytes, and closes it. The caller must sync the
   * directory. A write in place would not do: after a failed write, a file system may keep treating
   * the blocks as unwritten.
   */
  SegmentFile rewrite(long length) throws IOException {
    Path copy = path.resolveSibling("segment.new");
    Files.deleteIfExists(copy);
    try (SegmentFile target = open(number, copy)) {
      ByteBuffer part = ByteBuffer.allocate(EXTENSION.capacity());
      for (long offset = 0; offset < length; offset += part.capacity()) {
        read(part.clear().limit((int) Math.min(part.capacity(), length - offset)), offset);
        target.writeFully(part.flip(), offset);
      }
      target.sync();
    }
    Files.move(copy, path, StandardCopyOption.ATOMIC_MOVE);
    close();
    return open(number, path);
  }

  void truncate(long length) throws IOException {
    channel.truncate(length);
    size = channel.size();
  }

  int number() {
    return number;
  }

  Path path() {
    return path;
  }

  long size() {
    return size;
  }

  /**
   * Writes a block.
   *
   * @param preallocate whether zeros follow the block if the file must grow
   */
  void write(ByteBuffer block, long offset, boolean preallocate) throws IOException {
    long end = offset + block.remaining();
    writeFully(block, offset);
    if (end > size && preallocate) {
      writeFully(EXTENSION.duplicate(), end);
      size = end + EXTENSION.capacity();
    } else {
      size = Math.max(size, end);
    }
  }

  private void writeFully(ByteBuffer bytes, long offset) throws IOException {
    long at = offset;
    while (bytes.hasRemaining()) {
      at += result(channel.write(bytes, at));
    }
  }

  /** Reads until the buffer is full or the file ends. */
  void read(ByteBuffer target, long offset) throws IOException {
    long at = offset;
    int read = 0;
    while (target.hasRemaining() && read >= 0) {
      read = result(channel.read(target, at));
      at += read;
    }
  }

  /** Makes everything that was written durable. */
  void sync() throws IOException {
    channel.force(false);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  private static int result(Future<Integer> done) throws IOException {
    try {
      return done.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    } catch (InterruptedException e) {
      throw new AssertionError("the operation has ended on this thread", e);
    }
  }

  /** Runs each task immediately on the calling thread. Stateless. */
  private static final class CallingThread extends AbstractExecutorService {
    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }
  }
}
