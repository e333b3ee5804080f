package io.quorate.region.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.memory.MemoryPool;
import io.quorate.proto.WatchResponse;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Holds the final responses of watches that no region serves, until their stream is ready. A client
 * can cause one with each request, so they are charged. Thread-safe.
 */
final class FinalResponseQueue {
  /** Heap of a response, and of its watch's place in a group, without texts and keys. */
  private static final int RESPONSE_BYTES = 512;

  /** Heap of each region that a response names, without its borders. */
  private static final int REGION_BYTES = 512;

  private final MemoryPool memory;

  /** Linked, so that it keeps no memory after a burst. */
  private final Queue<WatchResponse> responses = new ConcurrentLinkedQueue<>();

  @GuardedBy("this")
  private boolean closed;

  FinalResponseQueue(MemoryPool memory) {
    this.memory = memory;
  }

  /** Returns false if there is no memory for the response. A closed queue drops it. */
  synchronized boolean offer(WatchResponse response) {
    return closed || (memory.tryReserve(heapBytes(response)) && responses.add(response));
  }

  @Nullable
  WatchResponse poll() {
    WatchResponse first = responses.poll();
    if (first != null) {
      memory.release(heapBytes(first));
    }
    return first;
  }

  /** Drops all responses. */
  void close() {
    synchronized (this) {
      closed = true;
    }
    while (!responses.isEmpty()) {
      poll();
    }
  }

  private static long heapBytes(WatchResponse response) {
    return RESPONSE_BYTES
        + (long) REGION_BYTES * response.getMoved().getEpochMismatch().getCurrentCount()
        + response.getSerializedSize();
  }
}
