package io.quorate.memory;

import io.quorate.api.Internal;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A queue of bytes on disk, for an event loop: another thread reads and writes them. Not
 * thread-safe. Must be closed.
 *
 * @hidden
 */
@Internal
public final class SpoolQueue implements AutoCloseable {
  private final SpoolWriter writer;
  private long size;
  private volatile @Nullable UncheckedIOException failure;

  // Confined to the writer's thread.
  private final SpoolBlocks space;
  private final ArrayDeque<Long> blocks = new ArrayDeque<>();
  private int readInFirst;
  private int writtenInLast = SpoolBlocks.BYTES;

  SpoolQueue(SpoolWriter writer, SpoolBlocks space) {
    this.writer = writer;
    this.space = space;
  }

  public long size() {
    return size;
  }

  /**
   * Adds bytes. Blocks for at most a second while the disk is behind.
   *
   * @return false if the disk is stalled, or has refused earlier bytes; the queue must then be
   *     closed
   */
  public boolean offer(byte[] bytes) {
    size += bytes.length;
    return failure == null && writer.offer(bytes.length, () -> write(bytes));
  }

  private void write(byte[] bytes) {
    try {
      for (int done = 0; failure == null && done < bytes.length; ) {
        if (writtenInLast == SpoolBlocks.BYTES) {
          blocks.add(space.allocate());
          writtenInLast = 0;
        }
        int length = Math.min(bytes.length - done, SpoolBlocks.BYTES - writtenInLast);
        space
            .file()
            .write(
                blocks.getLast() + writtenInLast, Arrays.copyOfRange(bytes, done, done + length));
        writtenInLast += length;
        done += length;
      }
    } catch (UncheckedIOException e) {
      failure = e;
    }
  }

  /** Reads some of the first bytes of a queue that is not empty. Fails if any write has failed. */
  public CompletableFuture<byte[]> peek() {
    return CompletableFuture.supplyAsync(this::read, writer);
  }

  private byte[] read() {
    UncheckedIOException failed = failure;
    if (failed != null) {
      throw failed;
    }
    int end = blocks.size() == 1 ? writtenInLast : SpoolBlocks.BYTES;
    return space.file().read(blocks.getFirst() + readInFirst, end - readInFirst);
  }

  /** Removes at most as many bytes as the last {@link #peek} has returned. */
  public void remove(int bytes) {
    size -= bytes;
    writer.execute(() -> {
      readInFirst += bytes;
      if (readInFirst == SpoolBlocks.BYTES) {
        readInFirst = 0;
        space.release(blocks.remove());
      }
    });
  }

  @Override
  public void close() {
    writer.execute(() -> {
      blocks.forEach(space::release);
      blocks.clear();
    });
  }
}
