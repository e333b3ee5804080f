package io.quorate.region.storage.dedupe;

import io.quorate.region.command.DedupeResult;
import io.quorate.region.command.IdempotencyKey;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/**
 * Knows which idempotency keys the newest writes of a region did not have, so that most writes need
 * no search on disk. Owned by the region's state, and used on its apply thread only.
 */
public final class DedupeCache {
  /**
   * Number of keys in a full filter. More writes than this are rarely in progress in one region.
   */
  private static final int MAX_KEYS = 4_096;

  /** Most regions are seldom written, so their filters start small. */
  private static final int FIRST_KEYS = 16;

  private record Key(long client, long sequence) {}

  /** Keys that were added since the last write, in their order. */
  private Map<Key, DedupeResult> pending = new LinkedHashMap<>();

  private Filter older = new Filter(0);
  private Filter newer = new Filter(0);

  private long since;

  /**
   * No dedupe record has a greater revision. It may exceed the region's last one, which a refused
   * write does not raise.
   */
  private long newestRecord;

  private long storedRevision = -1;
  private long version = -1;

  /** A Bloom filter that errs for about one key in 500 when it is full. */
  private static final class Filter {
    private static final int BITS_PER_KEY = 16;
    private static final int PROBES = 4;

    private final int capacity;
    private final BitSet bits;
    private int keys;

    /** Revision of the last key. */
    private long revision;

    /** @param capacity 0 or a power of two */
    Filter(int capacity) {
      this.capacity = capacity;
      this.bits = new BitSet(capacity * BITS_PER_KEY);
    }

    void add(long hash, long keyRevision) {
      for (int probe = 0; probe < PROBES; probe++) {
        bits.set(bit(hash, probe));
      }
      keys++;
      revision = keyRevision;
    }

    boolean mayContain(long hash) {
      boolean found = keys > 0;
      for (int probe = 0; found && probe < PROBES; probe++) {
        found = bits.get(bit(hash, probe));
      }
      return found;
    }

    private int bit(long hash, int probe) {
      return (int) (hash >>> (probe * Long.SIZE / PROBES)) & (capacity * BITS_PER_KEY - 1);
    }
  }

  /** The first value of a generator is a well mixed function of its seed. */
  private static long hash(long client, long sequence) {
    return new SplittableRandom(31 * client + sequence).nextLong();
  }

  /**
   * Called before commands are applied. Drops the keys of a session that was not written. If the
   * region has changed since the last write, as through a merge, the cache may be incomplete and is
   * cleared.
   *
   * @param lastAppliedRevision last revision of the region
   * @param epochVersion epoch version of the region
   * @param readNewestRecord returns the greatest revision of the region's dedupe records
   */
  public void open(long lastAppliedRevision, long epochVersion, LongSupplier readNewestRecord) {
    pending.clear();
    if (storedRevision != lastAppliedRevision || version != epochVersion) {
      older = new Filter(0);
      newer = new Filter(0);
      since = lastAppliedRevision;
      newestRecord = readNewestRecord.getAsLong();
      storedRevision = lastAppliedRevision;
      version = epochVersion;
    }
  }

  /** Called after a snapshot has replaced the region's records. */
  public void invalidate() {
    version = -1;
  }

  /** Returns the revision after which the cache knows the keys of all writes. */
  long since() {
    return since;
  }

  /** Returns the last revision whose writes are on disk. */
  long storedRevision() {
    return storedRevision;
  }

  /** Returns whether the key may have a dedupe record. Only retries leave one. */
  boolean mayHaveRecord(IdempotencyKey key) {
    return key.after() < newestRecord;
  }

  /** Returns the result of a write with this key that is not on disk yet. */
  Optional<DedupeResult> findPending(IdempotencyKey key) {
    return Optional.ofNullable(pending.get(new Key(key.client(), key.sequence())));
  }

  /** Returns false if no stored write after {@link #since} has this key. */
  boolean mayBeStored(IdempotencyKey key) {
    long hash = hash(key.client(), key.sequence());
    return newer.mayContain(hash) || older.mayContain(hash);
  }

  /** Adds a key. Keys must be added in the order of their revisions. */
  void add(IdempotencyKey idempotencyKey, DedupeResult write) {
    pending.put(new Key(idempotencyKey.client(), idempotencyKey.sequence()), write);
    if (!write.changed()) {
      newestRecord = Math.max(newestRecord, write.revision());
    }
  }

  /** Called after all added keys were written to disk. */
  void written(long lastAppliedRevision) {
    storedRevision = lastAppliedRevision;
    pending.forEach((key, result) -> {
      if (newer.keys == newer.capacity) {
        since = Math.max(since, Math.min(storedRevision, older.revision));
        older = newer;
        newer = new Filter(Math.min(MAX_KEYS, Math.max(FIRST_KEYS, 4 * older.capacity)));
      }
      newer.add(hash(key.client(), key.sequence()), result.revision());
    });
    // A cleared map would keep the table of its largest batch.
    pending = new LinkedHashMap<>();
  }
}
