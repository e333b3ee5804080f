package io.quorate.region.storage.dedupe;

import io.quorate.region.command.DedupeResult;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the results of the newest writes by their idempotency keys. Uses arrays of numbers: with many regions, objects
 * for each write would live long enough to fill the old generation. Not thread-safe.
 */
final class DedupeRing {
  private static final int BUCKET_BITS = 8;
  private static final int NONE = -1;

  private final int capacity;

  /** For each hash bucket the slot of its newest result. */
  private final int[] newest = new int[1 << BUCKET_BITS];

  /** For each slot the next older one in its bucket. */
  private int[] older = {};

  private long[] sequences = {};
  private long[] clients = {};
  private long[] revisions = {};

  /** Null for a successful write that changed something, which is the usual case. */
  private @Nullable DedupeResult[] results = {};

  private int size;
  private int next;

  DedupeRing(int capacity) {
    this.capacity = capacity;
    clear();
  }

  /** Returns the newest result for the key. */
  Optional<DedupeResult> find(long client, long sequence) {
    int slot = newest[bucket(client, sequence)];
    while (slot != NONE && (sequences[slot] != sequence || clients[slot] != client)) {
      slot = older[slot];
    }
    if (slot == NONE) {
      return Optional.empty();
    }
    DedupeResult result = results[slot];
    return Optional.of(
        result != null ? result : new DedupeResult(revisions[slot], true, Optional.empty()));
  }

  /** Fibonacci hashing: a region may receive only every n-th sequence number of a client. */
  private static int bucket(long client, long sequence) {
    return (int) (((client + sequence) * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - BUCKET_BITS));
  }

  /** Adds a result. Returns the revision of the oldest one if it was evicted. */
  OptionalLong add(long client, long sequence, DedupeResult result) {
    if (next == sequences.length) {
      grow();
    }
    OptionalLong evicted = size == capacity ? OptionalLong.of(evictOldest()) : OptionalLong.empty();
    int bucket = bucket(client, sequence);
    older[next] = newest[bucket];
    newest[bucket] = next;
    sequences[next] = sequence;
    clients[next] = client;
    revisions[next] = result.revision();
    results[next] = result.changed() && result.refusal().isEmpty() ? null : result;
    size = Math.min(capacity, size + 1);
    next = (next + 1) % capacity;
    return evicted;
  }

  /** Removes the oldest result from its bucket, where it is the last, and returns its revision. */
  private long evictOldest() {
    int bucket = bucket(clients[next], sequences[next]);
    int slot = newest[bucket];
    if (slot == next) {
      newest[bucket] = NONE;
    } else {
      while (older[slot] != next) {
        slot = older[slot];
      }
      older[slot] = NONE;
    }
    return revisions[next];
  }

  private void grow() {
    int length = Math.min(capacity, 2 * sequences.length + 1);
    older = Arrays.copyOf(older, length);
    sequences = Arrays.copyOf(sequences, length);
    clients = Arrays.copyOf(clients, length);
    revisions = Arrays.copyOf(revisions, length);
    results = Arrays.copyOf(results, length);
  }

  void clear() {
    Arrays.fill(newest, NONE);
    size = 0;
    next = 0;
  }
}
