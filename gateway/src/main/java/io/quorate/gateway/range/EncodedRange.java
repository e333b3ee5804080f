package io.quorate.gateway.range;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.quorate.memory.MemoryPool;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The response to a large range in encoded parts, each a {@code RangeResponse}. By protobuf's
 * rules, the concatenated parts are one message whose repeated field contains the keys of all
 * parts. So the response needs memory for one copy of its data, and each part is dropped after it
 * was read. It holds its memory until {@link #close}. Built by one thread at a time, then read
 * once.
 *
 * @deprecated the gateway no longer holds large responses in memory, and does not use this class
 */
@Deprecated
public final class EncodedRange implements AutoCloseable {
  private final MemoryPool memory;
  private final ArrayDeque<byte[]> pieces = new ArrayDeque<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private long size;
  private volatile boolean detached;

  /** Creates an empty response that uses memory of the pool. */
  public EncodedRange(MemoryPool memory) {
    this.memory = memory;
  }

  /** Appends a part whose size was reserved from the pool. */
  public void add(byte[] piece) {
    pieces.add(piece);
    size += piece.length;
  }

  /** Returns the size of all parts in bytes, including those already read. */
  public long size() {
    return size;
  }

  /** Removes and returns the next part; null after the last one. */
  public byte @Nullable [] poll() {
    return pieces.poll();
  }

  /** Passes the ownership from the call to the reader, which must close the response. */
  public void detach() {
    detached = true;
  }

  /** Releases the memory at the end of the call, unless a reader owns the response. */
  public void callEnded() {
    if (!detached) {
      close();
    }
  }

  /** Releases the memory. Idempotent. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      memory.release(size);
    }
  }

  /** Returns the stream that gRPC writes to a connection. */
  InputStream stream() {
    return new Stream();
  }

  /** Reads the parts. Not thread-safe. */
  final class Stream extends InputStream implements KnownLength, Drainable {
    private long left = size;
    private byte[] piece = new byte[0];
    private int at;

    EncodedRange response() {
      return EncodedRange.this;
    }

    @Override
    public int available() {
      return Math.toIntExact(left);
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      int drained = available();
      while (hasMore()) {
        target.write(piece, at, piece.length - at);
        left -= piece.length - at;
        at = piece.length;
      }
      piece = new byte[0];
      at = 0;
      return drained;
    }

    private boolean hasMore() {
      while (at == piece.length) {
        byte[] next = pieces.poll();
        if (next == null) {
          return false;
        }
        piece = next;
        at = 0;
      }
      return true;
    }

    @Override
    public int read() {
      if (!hasMore()) {
        return -1;
      }
      left--;
      return piece[at++] & 0xff;
    }

    @Override
    public int read(byte[] to, int from, int length) {
      if (length == 0) {
        return 0;
      }
      if (!hasMore()) {
        return -1;
      }
      int copied = Math.min(length, piece.length - at);
      System.arraycopy(piece, at, to, from, copied);
      at += copied;
      left -= copied;
      return copied;
    }
  }
}
