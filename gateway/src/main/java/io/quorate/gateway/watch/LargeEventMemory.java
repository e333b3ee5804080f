package io.quorate.gateway.watch;

import io.quorate.concurrent.Futures;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.memory.Reservation;
import io.quorate.memory.UnreadResponseTimeout;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds the memory of a large response of one watch stream until it is written. Without it, one
 * large value for many streams would be copied into the buffers of all their connections at once.
 * Guarded by the lock of its stream.
 */
final class LargeEventMemory {
  /** After this time the events are read again, and wait anew. */
  private static final Duration LONG_WAIT = Duration.ofMinutes(1);

  /**
   * Time for which granted memory is kept for the events that were dropped. Their watch may have
   * ended.
   */
  private static final Duration CLAIM_TIME = Duration.ofSeconds(3);

  private final MemoryPool pool;
  private final Duration maxWait;
  private final Reservation reservation;
  private final Runnable disconnect;
  private final Executor locked;

  private boolean waiting;

  /** Set while events are in the transport. */
  private @Nullable UnreadResponseTimeout unread;

  private SharedEncodings.@Nullable Encoding shared;

  /** Number of responses so far. */
  private long sent;

  /** @param locked runs a task under the stream's lock, and lets the stream continue afterwards */
  LargeEventMemory(RequestMemory memory, Runnable disconnect, Executor locked) {
    this.pool = memory.pool(Part.RANGES);
    this.maxWait = memory.maxWait();
    this.reservation = new Reservation(pool);
    this.disconnect = disconnect;
    this.locked = locked;
  }

  /**
   * Reserves memory for events that are sent now. Otherwise the caller must drop them, and read
   * them again after the wait.
   */
  boolean holdOrWait(long bytes) {
    long wanted = Math.min(bytes, pool.limit());
    if (waiting) {
      return false;
    }
    if (reservation.tryHold(wanted)) {
      sent++;
      stop(unread);
      unread = UnreadResponseTimeout.start(bytes, maxWait, pool::isContended, disconnect);
      return true;
    }
    waiting = true;
    Futures.onComplete(
        reservation.await(wanted, LONG_WAIT),
        ForkJoinPool.commonPool(),
        (granted, failure) -> locked.execute(this::endWait));
    return false;
  }

  private void endWait() {
    waiting = false;
    long before = sent;
    CompletableFuture.delayedExecutor(CLAIM_TIME.toNanos(), TimeUnit.NANOSECONDS, locked)
        .execute(() -> {
          if (sent == before && !waiting) {
            reservation.release();
          }
        });
  }

  /** Sends an encoding that holds its own memory, in place of this stream's reservation. */
  void share(SharedEncodings.Encoding encoding, long bytes) {
    leave();
    shared = encoding;
    reservation.release();
    stop(unread);
    unread = UnreadResponseTimeout.start(bytes, maxWait, pool::isContended, disconnect);
  }

  private void leave() {
    SharedEncodings.Encoding written = shared;
    shared = null;
    if (written != null) {
      written.leave();
    }
  }

  boolean isWaiting() {
    return waiting;
  }

  /** Called when the transport has written everything. */
  void onWritten() {
    if (unread != null) {
      unread.close();
      unread = null;
      reservation.release();
      leave();
    }
  }

  void close() {
    stop(unread);
    reservation.close();
    leave();
  }

  private static void stop(@Nullable UnreadResponseTimeout timeout) {
    if (timeout != null) {
      timeout.close();
    }
  }
}
