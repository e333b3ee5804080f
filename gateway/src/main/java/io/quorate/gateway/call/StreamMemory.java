package io.quorate.gateway.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.gateway.http.ClientConnection;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.memory.Reservation;
import io.quorate.memory.UnreadResponseTimeout;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Memory of a stream that reads a range page by page. It reserves the size of one page until the
 * stream ends. Thread-safe.
 */
public final class StreamMemory {
  /** One page as it was read, and once more as it is sent. */
  private static final long PAGE_BYTES = 2 << 20;

  private final MemoryPool pool;
  private final Reservation page;
  private final Duration wait;
  private final Runnable disconnect;

  @GuardedBy("this")
  private boolean over;

  @GuardedBy("this")
  private @Nullable UnreadResponseTimeout unread;

  /** Creates the memory of the call that the current thread serves. */
  public StreamMemory(RequestMemory memory) {
    this.pool = memory.pool(Part.RANGES);
    this.page = new Reservation(pool);
    this.wait = memory.maxWait();
    this.disconnect = ClientConnection.closer();
  }

  /** Waits for the memory before the first page is read. */
  public CompletableFuture<Void> reserve() {
    return page.await(PAGE_BYTES, wait);
  }

  /**
   * Starts a timeout after a page was passed to the transport. The client must read the page in
   * time if other calls need memory.
   */
  public synchronized void sent() {
    if (unread != null) {
      unread.close();
    }
    if (!over) {
      unread = UnreadResponseTimeout.start(PAGE_BYTES, wait, pool::isContended, disconnect);
    }
  }

  /** Releases the memory at the end of the stream. Idempotent. */
  public void end() {
    synchronized (this) {
      over = true;
      if (unread != null) {
        unread.close();
      }
    }
    page.close();
  }
}
