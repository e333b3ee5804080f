package io.quorate.region.storage.dedupe;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Maps the hashes of idempotency keys to revisions, for one block of a history. With it a retry
 * reads one version instead of the block: retries come when a store is overloaded, and must not
 * cost much more than first attempts. Immutable.
 */
final class BlockIndex {
  private static final int OFFSET_BITS = 10;
  static final int REVISIONS = 1 << OFFSET_BITS;
  private static final int OFFSET_MASK = REVISIONS - 1;

  /** The revisions above {@code after}, up to and including {@code upTo}. */
  record Span(long after, long upTo) {}

  private final long after;

  /** Sorted. Each has the low bits of a hash above the offset of its revision in the block. */
  private final int[] entries;

  private BlockIndex(long after, int[] entries) {
    this.after = after;
    this.entries = entries;
  }

  /**
   * Returns a span with all versions of the block that have the hash; empty if none has it. It may
   * contain others.
   */
  Optional<Span> find(int hash) {
    int lowest = hash << OFFSET_BITS;
    int at = Arrays.binarySearch(entries, lowest);
    int first = at >= 0 ? at : -at - 1;
    int end = first;
    while (end < entries.length && (entries[end] & ~OFFSET_MASK) == lowest) {
      end++;
    }
    return end == first
        ? Optional.empty()
        : Optional.of(new Span(revision(first) - 1, revision(end - 1)));
  }

  private long revision(int entry) {
    return after + 1 + (entries[entry] & OFFSET_MASK);
  }

  int bytes() {
    return Integer.BYTES * entries.length;
  }

  /** Not thread-safe. */
  static final class Builder {
    private final long after;
    private final IntStream.Builder entries = IntStream.builder();

    /** @param after the revision before the first one of the block */
    Builder(long after) {
      this.after = after;
    }

    void add(int hash, long revision) {
      entries.add((hash << OFFSET_BITS) | (int) (revision - after - 1));
    }

    BlockIndex build() {
      return new BlockIndex(after, entries.build().sorted().distinct().toArray());
    }
  }
}
