package io.quorate.region.storage.dedupe;

import io.quorate.region.command.DedupeResult;
import io.quorate.region.command.IdempotencyKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the idempotency keys of a region's newest writes, so that most lookups need no disk access. Owned by the
 * region's state, and used on its apply thread only. A missing key may still be on disk. A cached key may not be on
 * disk yet.
 */
public final class DedupeCache {
  /** Maximum number of keys. More writes than this are rarely in progress in one region. */
  static final int LIMIT = 512;

  private record Key(long client, long sequence) {}

  /** Keys that were added since the last write, in their order. */
  private Map<Key, DedupeResult> pending = new LinkedHashMap<>();

  private final DedupeRing stored = new DedupeRing(LIMIT);
  private long since;

  /** No retry was applied after this revision. */
  private long lastRetry;

  private long lastRevision = -1;
  private long version = -1;

  /**
   * Called before commands are applied. If the region has changed since the last write, through a snapshot or a merge,
   * the cache may be incomplete and is cleared.
   *
   * @param lastAppliedRevision last revision of the region
   * @param epochVersion epoch version of the region
   */
  public void open(long lastAppliedRevision, long epochVersion) {
    if (lastRevision != lastAppliedRevision || version != epochVersion) {
      pending.clear();
      stored.clear();
      since = lastAppliedRevision;
      lastRetry = lastAppliedRevision;
      lastRevision = lastAppliedRevision;
      version = epochVersion;
    }
  }

  /** Returns the revision after which the cache contains the keys of all writes. */
  long since() {
    return since;
  }

  /**
   * Returns whether a key that is not cached was never applied. A first attempt can only be preceded by its own retry,
   * which has overtaken it.
   */
  boolean isComplete(IdempotencyKey key) {
    return key.after() >= since || (!key.repeated() && key.after() >= lastRetry);
  }

  Optional<DedupeResult> find(IdempotencyKey idempotencyKey) {
    DedupeResult added = pending.get(new Key(idempotencyKey.client(), idempotencyKey.sequence()));
    return added != null
        ? Optional.of(added)
        : stored.find(idempotencyKey.client(), idempotencyKey.sequence());
  }

  /** Adds a key. Keys must be added in the order of their revisions. */
  void add(IdempotencyKey idempotencyKey, DedupeResult write) {
    pending.put(new Key(idempotencyKey.client(), idempotencyKey.sequence()), write);
    if (idempotencyKey.repeated()) {
      lastRetry = Math.max(lastRetry, write.revision());
    }
    // The cache is invalid until the write is on disk.
    lastRevision = -1;
  }

  /** Called after all added keys were written to disk. */
  void written(long lastAppliedRevision) {
    lastRevision = lastAppliedRevision;
    pending.forEach((key, result) ->
        stored.add(key.client(), key.sequence(), result).ifPresent(evicted -> since = evicted));
    // A cleared map would keep the table of its largest batch.
    pending = new LinkedHashMap<>();
  }
}
