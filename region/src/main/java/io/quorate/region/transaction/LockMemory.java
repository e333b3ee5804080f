package io.quorate.region.transaction;

import io.quorate.api.Internal;
import io.quorate.memory.MemoryBudget;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Limits the heap of the locks of all replicas on a store. Apply cannot refuse a lock, so leaders
 * hold prewrites back. Those that are on their way to the log count as requests. The monotonic time
 * in nanoseconds is an argument. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class LockMemory {
  /** Size up to which a prewrite passes those of large transactions. */
  private static final int SMALL_BYTES = 4 << 10;

  /** How long a sum over all regions is used. */
  private static final long MAX_AGE_NANOS = Duration.ofMillis(5).toNanos();

  /** @param precedence the oldest transaction, if later ones must wait with large prewrites */
  private record Usage(long at, long bytes, long capacity, Optional<LockHolder> precedence) {}

  private final long limit;
  private final LongSupplier capacity;
  private final Supplier<Stream<LockTable>> tables;
  private volatile @Nullable Usage usage;

  /**
   * @param limit of large prewrites. They also leave a part of the room to the oldest transaction
   *     and to small ones
   * @param capacity returns what all locks together may use now
   */
  public LockMemory(long limit, LongSupplier capacity, Supplier<Stream<LockTable>> tables) {
    this.limit = limit;
    this.capacity = capacity;
    this.tables = tables;
  }

  public long used() {
    return tables.get().mapToLong(LockTable::heapBytes).sum();
  }

  /**
   * Returns whether a prewrite may be proposed. The oldest transaction has precedence on all
   * stores, so that transactions which each have a part of their locks do not wait for each other.
   */
  public boolean admits(LockHolder holder, int bytes, long now) {
    Usage known = usage;
    if (known == null || now - known.at() > MAX_AGE_NANOS) {
      known = measure(now);
      usage = known;
    }
    return known.bytes() < known.capacity()
        && (bytes <= SMALL_BYTES
            || known.precedence().stream()
                .allMatch(oldest -> LockHolder.BY_AGE.compare(holder, oldest) <= 0));
  }

  private Usage measure(long now) {
    long used = used();
    long all = capacity.getAsLong();
    long forAny = Math.min(limit, all - Math.min(limit, MemoryBudget.LARGEST_TRANSACTION));
    return new Usage(
        now,
        used,
        all,
        used < forAny
            ? Optional.empty()
            : tables.get().flatMap(table -> table.oldest().stream()).min(LockHolder.BY_AGE));
  }
}
