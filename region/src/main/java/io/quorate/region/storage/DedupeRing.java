package io.quorate.region.storage;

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
  private final int capacity;
  private long[] sequences = {};
  private long[] clients = {};
  private long[] revisions = {};

  /** Null for a successful write that changed something, which is the usual case. */
  private @Nullable DedupeResult[] results = {};

  private int size;
  private int next;

  DedupeRing(int capacity) {
    this.capacity = capacity;
  }

  /** Returns the newest result for the key. */
  Optional<DedupeResult> find(long client, long sequence) {
    int slot = search(client, sequence, 0, next);
    if (slot < 0) {
      slot = search(client, sequence, next, size);
    }
    if (slot < 0) {
      return Optional.empty();
    }
    DedupeResult result = results[slot];
    return Optional.of(
        result != null ? result : new DedupeResult(revisions[slot], true, Optional.empty()));
  }

  private int search(long client, long sequence, int from, int to) {
    for (int slot = to - 1; slot >= from; slot--) {
      if (sequences[slot] == sequence && clients[slot] == client) {
        return slot;
      }
    }
    return -1;
  }

  /** Adds a result. Returns the revision of the oldest one if it was evicted. */
  OptionalLong add(long client, long sequence, DedupeResult result) {
    if (next == sequences.length) {
      grow();
    }
    OptionalLong evicted =
        size == capacity ? OptionalLong.of(revisions[next]) : OptionalLong.empty();
    sequences[next] = sequence;
    clients[next] = client;
    revisions[next] = result.revision();
    results[next] = result.changed() && result.refusal().isEmpty() ? null : result;
    size = Math.min(capacity, size + 1);
    next = (next + 1) % capacity;
    return evicted;
  }

  private void grow() {
    int length = Math.min(capacity, 2 * sequences.length + 1);
    sequences = Arrays.copyOf(sequences, length);
    clients = Arrays.copyOf(clients, length);
    revisions = Arrays.copyOf(revisions, length);
    results = Arrays.copyOf(results, length);
  }

  void clear() {
    size = 0;
    next = 0;
  }
}
