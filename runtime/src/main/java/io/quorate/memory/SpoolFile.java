package io.quorate.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * A temporary file of a {@link Spool}. It is created by the first append. Internal. Thread-safe.
 * Blocks on disk I/O. Methods throw {@link UncheckedIOException} if the spool is full, the disk
 * fails, or the file is closed.
 */
public final class SpoolFile implements AutoCloseable {
  /**
   * The JDK copies each transfer through a direct buffer of its size, and keeps this buffer for the
   * thread.
   */
  private static final int TRANSFER_BYTES = 256 << 10;

  private final Spool spool;

  // Guarded by this.
  @GuardedBy("this")
  private @Nullable FileChannel channel;

  @GuardedBy("this")
  private long size;

  @GuardedBy("this")
  private boolean closed;

  SpoolFile(Spool spool) {
    this.spool = spool;
  }

  /** Appends bytes and returns their offset. */
  public synchronized long append(byte[] bytes) {
    long offset = extend(bytes.length);
    write(offset, bytes);
    return offset;
  }

  /** Reserves space at the end, and returns its offset. */
  synchronized long extend(int bytes) {
    try {
      channel();
      spool.reserve(bytes);
    } catch (IOException e) {
      throw notWritten(e);
    }
    size += bytes;
    return size - bytes;
  }

  /** Writes into reserved space. */
  synchronized void write(long offset, byte[] bytes) {
    try {
      FileChannel file = channel();
      for (int done = 0; done < bytes.length; ) {
        done += file.write(slice(bytes, done), offset + done);
      }
    } catch (IOException e) {
      throw notWritten(e);
    }
  }

  private static UncheckedIOException notWritten(IOException cause) {
    return new UncheckedIOException("cannot write a temporary file: " + cause.getMessage(), cause);
  }

  /** Reads bytes that were appended before. */
  public synchronized byte[] read(long offset, int length) {
    byte[] bytes = new byte[length];
    try {
      FileChannel file = channel();
      for (int done = 0; done < length; ) {
        int read = file.read(slice(bytes, done), offset + done);
        if (read < 0) {
          throw new EOFException("it ends before byte " + (offset + length));
        }
        done += read;
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a temporary file: " + e.getMessage(), e);
    }
    return bytes;
  }

  private static ByteBuffer slice(byte[] bytes, int from) {
    return ByteBuffer.wrap(bytes, from, Math.min(TRANSFER_BYTES, bytes.length - from));
  }

  @GuardedBy("this")
  private FileChannel channel() throws IOException {
    if (closed) {
      throw new ClosedChannelException();
    }
    if (channel == null) {
      channel = spool.open();
    }
    return channel;
  }

  /** Deletes the file. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    spool.release(size);
    size = 0;
    if (channel != null) {
      try {
        channel.close();
      } catch (IOException e) {
        // The data are no longer needed, and the descriptor is released anyway.
      }
    }
  }
}
