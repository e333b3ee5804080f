package io.quorate.gateway.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.quorate.concurrent.Futures;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.State;
import io.quorate.memory.Reservation;
import io.quorate.memory.SpoolQueue;
import io.quorate.memory.UnreadResponseTimeout;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes the bytes of one call to gRPC, which holds each message until it is complete. A large
 * message passes when its memory is reserved, and waits in the spool until then (decision 53). So
 * do the messages of a stream whose service has stopped reading, beyond its {@link UnreadRequests}.
 * Owned by an {@link InboundStreams}, and confined to the connection's event loop.
 */
final class InboundStream {
  /** One byte for the compression, and four for the length. */
  private static final int PREFIX_BYTES = 5;

  /**
   * Size up to which a message needs no reservation, so that large messages do not delay small
   * ones.
   */
  private static final int SMALL_BYTES = 4 << 10;

  private static final Duration MAX_WAIT = Duration.ofMinutes(1);

  /** gRPC does not report when a service reads again. The checks slow down while it does not. */
  private static final long FIRST_CHECK_MILLIS = 2;

  private static final long MAX_CHECK_MILLIS = 500;

  /** The HTTP/2 stream of the call. */
  interface Transport {
    ByteBuf allocate(int bytes);

    /** Passes bytes to gRPC. The caller still owns the buffer. */
    void deliver(ByteBuf data, boolean last);

    /** Returns how many of the received bytes gRPC has not read, whether delivered or not. */
    int unconsumedBytes();

    /** Lets the client send a message of this size before gRPC has read any of it. */
    void widenWindow(long messageBytes);

    /** Ends the call with RESOURCE_EXHAUSTED. */
    void refuse();

    /** Thread-safe. */
    void disconnect();
  }

  private final Transport transport;
  private final ScheduledExecutorService loop;
  private final RequestMemory memory;
  private final MemoryPool spooled;

  private final UnreadRequests unread;

  /** Received bytes that were not delivered yet. */
  private long withheld;

  private @Nullable Future<?> check;

  private int prefixRead;

  /**
   * Bytes of the current message that gRPC has not received; while the prefix is read, its value so
   * far.
   */
  private long remaining;

  /** Whether the body of the current message may pass. */
  private boolean admitted;

  private @Nullable Reservation held;
  private @Nullable UnreadResponseTimeout slowSender;
  private @Nullable Future<?> expiry;

  /** All received bytes that gRPC has not; null while there are none. */
  private @Nullable SpoolQueue backlog;

  /** Whether a reservation or a read of the backlog is in progress. */
  private boolean busy;

  private boolean ended;
  private boolean closed;

  /** @param spooled the connection's share of {@link State#SPOOLED_MESSAGES} */
  InboundStream(
      Transport transport,
      ScheduledExecutorService loop,
      RequestMemory memory,
      MemoryPool spooled) {
    this.transport = transport;
    this.loop = loop;
    this.memory = memory;
    this.spooled = spooled;
    this.unread = new UnreadRequests(memory.pool(State.UNREAD_REQUESTS));
  }

  /** Takes a DATA frame. The caller still owns the buffer. */
  void receive(ByteBuf data, boolean last) {
    ended = last;
    withheld += data.readableBytes();
    if (backlog == null && !closed && (unread.admitsMore() || !data.isReadable())) {
      pass(data, last);
    }
    if (data.isReadable() && !closed) {
      SpoolQueue queue = backlog == null ? memory.spool().newQueue() : backlog;
      backlog = queue;
      if (!queue.offer(ByteBufUtil.getBytes(data))) {
        refuse();
      }
    }
    proceed();
  }

  /** Passes bytes on, up to the first message without memory. */
  private void pass(ByteBuf data, boolean last) {
    int start = data.readerIndex();
    while (data.isReadable() && (prefixRead < PREFIX_BYTES || admitted)) {
      if (prefixRead < PREFIX_BYTES) {
        readPrefix(data);
      } else {
        int length = (int) Math.min(remaining, data.readableBytes());
        data.skipBytes(length);
        remaining -= length;
      }
      if (prefixRead == PREFIX_BYTES && remaining == 0) {
        endMessage(last && !data.isReadable());
      }
    }
    int length = data.readerIndex() - start;
    withheld -= length;
    // gRPC keeps unread messages and the parts of an incomplete one, and a slice would keep the
    // frames of other calls too.
    ByteBuf passed = prefixRead == 0 && unread.isEmpty()
        ? data.retainedSlice(start, length)
        : transport.allocate(length).writeBytes(data, start, length);
    try {
      transport.deliver(passed, last && !data.isReadable());
    } finally {
      passed.release();
    }
    chargeUnread(length, FIRST_CHECK_MILLIS);
  }

  private void chargeUnread(int passed, long checkMillis) {
    if (closed) {
      return;
    }
    long bytes = Math.max(0, transport.unconsumedBytes() - withheld);
    if (!unread.update(bytes, passed, /* reserved= */ admitted && held != null)) {
      refuse();
    } else if (unread.isCharged() && check == null) {
      check = loop.schedule(
          () -> {
            check = null;
            chargeUnread(0, Math.min(MAX_CHECK_MILLIS, 2 * checkMillis));
            proceed();
          },
          checkMillis,
          TimeUnit.MILLISECONDS);
    }
  }

  private void readPrefix(ByteBuf data) {
    int next = data.readUnsignedByte();
    remaining = prefixRead == 0 ? 0 : remaining << Byte.SIZE | next;
    if (++prefixRead == PREFIX_BYTES) {
      admitted = remaining <= Math.max(SMALL_BYTES, data.readableBytes()) || tryAdmit();
    }
  }

  private boolean tryAdmit() {
    MemoryPool arriving = memory.pool(State.ARRIVING_MESSAGES);
    slowSender = UnreadResponseTimeout.start(
        remaining, memory.maxWait(), arriving::isContended, transport::disconnect);
    held = new Reservation(arriving);
    if (held.tryHold(remaining)) {
      return true;
    }
    transport.widenWindow(remaining);
    return false;
  }

  /**
   * A call's last message keeps its memory while it is served, so that further ones wait in the
   * spool and not on the heap.
   */
  private void endMessage(boolean last) {
    prefixRead = 0;
    stopTimeout();
    if (last && held != null) {
      expiry = loop.schedule(this::release, memory.maxWait().toNanos(), TimeUnit.NANOSECONDS);
    } else {
      release();
    }
  }

  /** Only a complete message waits for memory, so a slow sender delays no other. */
  private void proceed() {
    SpoolQueue queue = backlog;
    if (queue == null || busy || closed) {
      return;
    }
    if (!unread.admitsMore()) {
      if (held != null && slowSender == null) {
        // The message keeps its reservation for as long as the service does not read.
        slowSender = UnreadResponseTimeout.start(
            remaining, memory.maxWait(), spooled::isContended, transport::disconnect);
      }
    } else if (prefixRead < PREFIX_BYTES || admitted) {
      busy = true;
      Futures.onComplete(queue.peek(), loop, (bytes, failure) -> onRead(queue, bytes));
    } else if (queue.size() >= remaining || ended) {
      busy = true;
      stopTimeout();
      Reservation next = new Reservation(spooled);
      Futures.onComplete(
          next.await(Math.min(remaining, spooled.limit()), MAX_WAIT),
          loop,
          (granted, failure) -> onReserved(next, failure == null));
    }
  }

  private void onReserved(Reservation reservation, boolean granted) {
    busy = false;
    held = reservation;
    admitted = granted;
    if (closed) {
      release();
    } else if (granted) {
      proceed();
    } else {
      refuse();
    }
  }

  /** @param bytes null if the spool has failed */
  private void onRead(SpoolQueue queue, byte @Nullable [] bytes) {
    busy = false;
    if (closed) {
      return;
    }
    if (bytes == null) {
      refuse();
      return;
    }
    ByteBuf data = Unpooled.wrappedBuffer(bytes);
    pass(data, ended && bytes.length == queue.size());
    if (closed) {
      return;
    }
    queue.remove(data.readerIndex());
    if (queue.size() == 0) {
      queue.close();
      backlog = null;
    }
    proceed();
  }

  private void refuse() {
    close();
    transport.refuse();
  }

  private void stopTimeout() {
    if (slowSender != null) {
      slowSender.close();
      slowSender = null;
    }
  }

  private void release() {
    if (held != null) {
      held.close();
      held = null;
    }
  }

  /** Called at the end of the stream. Idempotent. */
  void close() {
    closed = true;
    stopTimeout();
    release();
    unread.release();
    if (check != null) {
      check.cancel(/* mayInterruptIfRunning= */ false);
    }
    if (expiry != null) {
      expiry.cancel(/* mayInterruptIfRunning= */ false);
    }
    if (backlog != null) {
      backlog.close();
    }
  }
}
