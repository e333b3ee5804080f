package io.quorate.store.serve;

import io.quorate.memory.MemoryPool;

/** Limits the size of the pending requests of a store, or of one namespace in it. Owner: {@link StoreService}. Thread-safe. */
final class QueuedBytes {
  private final long limit;
  private final MemoryPool memory;

  QueuedBytes(long limit, MemoryPool memory) {
    this.limit = limit;
    this.memory = memory;
  }

  /**
   * Reserves the bytes. Fails if the limit was already reached or there is not enough memory. A single request may
   * exceed the limit.
   */
  boolean tryReserve(long bytes) {
    return memory.used() < limit && memory.tryReserve(bytes);
  }

  /** Returns whether the memory that is left is kept for clients without waiting requests. */
  boolean isNearlyFull() {
    return memory.used() > limit() - limit() / 4;
  }

  long limit() {
    return Math.min(limit, memory.limit());
  }

  void release(long bytes) {
    memory.release(bytes);
  }

  long used() {
    return memory.used();
  }
}
