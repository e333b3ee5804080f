package io.quorate.region.watch;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Limits the queued bytes per connection and, through its parent, per store. Thread-safe. */
final class MemoryQuota {
  private final long limit;
  private final @Nullable MemoryQuota parent;
  private final AtomicLong used = new AtomicLong();

  MemoryQuota(long limit, @Nullable MemoryQuota parent) {
    this.limit = limit;
    this.parent = parent;
  }

  /** Adds the bytes to this quota and its parent. Returns false, without an effect, if this would exceed a limit. */
  boolean tryReserve(long bytes) {
    if (used.addAndGet(bytes) > limit) {
      used.addAndGet(-bytes);
      return false;
    }
    if (parent != null && !parent.tryReserve(bytes)) {
      used.addAndGet(-bytes);
      return false;
    }
    return true;
  }

  void release(long bytes) {
    used.addAndGet(-bytes);
    if (parent != null) {
      parent.release(bytes);
    }
  }

  long used() {
    return used.get();
  }
}
