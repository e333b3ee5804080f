package io.quorate.gateway.large;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.failure.ClosedException;
import io.quorate.memory.MemoryExhaustedException;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.memory.SpoolFile;
import io.quorate.memory.UnreadResponseTimeout;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One protobuf message of up to 2 GiB that is built and read in parts. Its first parts stay in
 * memory, and the others go to a temporary file. Built by one thread at a time, then read.
 * {@link #close} is thread-safe and does not block. Methods that store or read parts block on disk
 * I/O, so callers run them on {@link #executor}.
 */
public final class LargeMessage implements AutoCloseable {
  /** Size of the parts that writers should add, and that readers receive at once. */
  public static final int PART_BYTES = 256 << 10;

  /** Maximum size of a message, in gRPC's libraries and in etcd. */
  private static final long BYTES_MAX = Integer.MAX_VALUE;

  /**
   * A message keeps at most this fraction of the pool in memory, unless the file cannot be written.
   */
  private static final int POOL_SHARES = 8;

  /** A part in memory, or the place of {@link MessagePart.Fields} in the file. */
  public static final class Stored {
    private final Function<SpoolFile, MessagePart> loader;
    private final int size;

    private Stored(Function<SpoolFile, MessagePart> loader, int size) {
      this.loader = loader;
      this.size = size;
    }

    private static Stored of(MessagePart part) {
      return new Stored(file -> part, part.encoded().size());
    }
  }

  /**
   * A nested message that has not ended, with the index of its first part and the size before it.
   */
  private record Nested(FieldDescriptor field, int index, long offset) {}

  private final RequestMemory memory;
  private final MemoryPool pool;
  private final Executor executor;
  private final SpoolFile file;
  private final List<Stored> parts = new ArrayList<>();
  private final Deque<Nested> nested = new ArrayDeque<>();
  private long size;
  private int nextPart;
  private volatile boolean detached;
  private volatile boolean ofWrite;

  // Guarded by this.
  @GuardedBy("this")
  private long reserved;

  @GuardedBy("this")
  private long inTransit;

  @GuardedBy("this")
  private boolean closed;

  @GuardedBy("this")
  private @Nullable UnreadResponseTimeout unread;

  /**
   * Creates an empty message.
   *
   * @param executor may block on disk I/O; must run the tasks one after the other
   */
  public LargeMessage(RequestMemory memory, Executor executor) {
    this.memory = memory;
    this.pool = memory.pool(Part.RANGES);
    this.executor = executor;
    this.file = memory.spool().create();
  }

  public Executor executor() {
    return executor;
  }

  /** Declares that the request of this response has written. */
  public void markWrite() {
    ofWrite = true;
  }

  public boolean isOfWrite() {
    return ofWrite;
  }

  /** Returns the size of the encoded message in bytes. */
  public long size() {
    return size;
  }

  // ------------------------------------------------------------------ Building

  /** Appends the fields of a message. Repeated fields continue those of earlier parts. */
  public void add(Message fields) {
    add(store(fields));
  }

  public void add(Stored part) {
    parts.add(part);
    size += part.size;
  }

  /**
   * Stores fields that are appended later, or never.
   *
   * @throws MemoryExhaustedException if they fit neither into the file nor into memory
   */
  public Stored store(Message fields) {
    Message prototype = fields.getDefaultInstanceForType();
    byte[] bytes = fields.toByteArray();
    int length = bytes.length;
    if (!tryKeep(length, pool.limit() / POOL_SHARES)) {
      try {
        long offset = file.append(bytes);
        return new Stored(from -> fields(prototype, from.read(offset, length)), length);
      } catch (UncheckedIOException e) {
        if (!tryKeep(length, pool.limit())) {
          pool.refused();
          throw new MemoryExhaustedException(
              "quorate: the response exceeds the free memory for large ranges (a"
                  + " share of --request-memory), and " + e.getMessage()
                  + "; retry later, or use a limit");
        }
      }
    }
    return Stored.of(fields(prototype, bytes));
  }

  private static MessagePart fields(Message prototype, byte[] bytes) {
    return new MessagePart.Fields(prototype, UnsafeByteOperations.unsafeWrap(bytes));
  }

  /** Returns the fields that {@link #store} has stored. */
  public Message load(Stored part) {
    return ((MessagePart.Fields) part.loader.apply(file)).decode();
  }

  private synchronized boolean tryKeep(long bytes, long most) {
    if (closed || reserved + bytes > most || !pool.tryGrow(bytes)) {
      return false;
    }
    reserved += bytes;
    return true;
  }

  /**
   * Counts memory that the builder needs until the message is closed.
   *
   * @throws MemoryExhaustedException if it is not free
   */
  public void reserve(long bytes) {
    if (!tryKeep(bytes, pool.limit())) {
      throw pool.exhausted();
    }
  }

  /** Begins a nested message in a field. Later parts belong to it, until {@link #end}. */
  public void begin(FieldDescriptor field) {
    nested.push(new Nested(field, parts.size(), size));
    parts.add(Stored.of(new MessagePart.Begin(field, 0)));
  }

  /** Ends the nested message that has begun last. */
  public void end() {
    requireOneMessage();
    Nested ended = nested.pop();
    Stored begin = Stored.of(new MessagePart.Begin(ended.field(), (int) (size - ended.offset())));
    parts.set(ended.index(), begin);
    size += begin.size;
    parts.add(Stored.of(new MessagePart.End()));
  }

  /**
   * Throws {@link MemoryExhaustedException} if the parts are too large to be sent as one message.
   */
  public void requireOneMessage() {
    if (size > BYTES_MAX) {
      throw new MemoryExhaustedException("quorate: the response exceeds the " + BYTES_MAX
          + " bytes of a gRPC message; use a limit, a streamed range, or a watch with fragments");
    }
  }

  // ------------------------------------------------------------------ Reading

  /** Returns whether there are parts that were not read. */
  public boolean hasNext() {
    return nextPart < parts.size();
  }

  /**
   * Returns the next parts, of about {@link #PART_BYTES} together. They count as used memory until
   * the next call.
   */
  public List<MessagePart> next() {
    List<MessagePart> next = new ArrayList<>();
    long bytes = 0;
    while (hasNext() && bytes < PART_BYTES) {
      Stored part = parts.get(nextPart++);
      next.add(part.loader.apply(file));
      bytes += part.size;
    }
    countInTransit(bytes);
    return next;
  }

  /** Lets {@link #next} start with the first part again. */
  public void rewind() {
    nextPart = 0;
  }

  private void countInTransit(long bytes) {
    long before;
    synchronized (this) {
      if (closed) {
        return;
      }
      before = inTransit;
      inTransit = bytes;
      pool.add(bytes);
    }
    pool.release(before);
  }

  /** Returns the encoding of {@link #next}. */
  public ByteString nextBytes() {
    return ByteString.copyFrom(next().stream().map(MessagePart::encoded).toList());
  }

  /**
   * Starts a time limit for the client, which applies while other requests need the memory.
   *
   * @param disconnect closes the client's connection
   */
  public synchronized void limitReadTime(Runnable disconnect) {
    if (!closed && unread == null) {
      unread = UnreadResponseTimeout.start(size, memory.maxWait(), pool::isContended, disconnect);
    }
  }

  /** Passes the ownership from the call to the reader, which must close the message. */
  void detach() {
    detached = true;
  }

  /** Closes the message, unless a reader owns it. */
  public void closeUnlessDetached() {
    if (!detached) {
      close();
    }
  }

  public synchronized boolean isClosed() {
    return closed;
  }

  /** Releases the memory and deletes the file. Idempotent. */
  @Override
  public void close() {
    long bytes;
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      bytes = reserved + inTransit;
      if (unread != null) {
        unread.close();
      }
    }
    pool.release(bytes);
    try {
      executor.execute(this::discard);
    } catch (RejectedExecutionException e) {
      file.close();
    }
  }

  /** Drops the data. A reader that continues must fail, not reach the end early. */
  private void discard() {
    file.close();
    Collections.fill(
        parts,
        new Stored(
            closedFile -> {
              throw new ClosedException("the response was closed");
            },
            0));
  }
}
