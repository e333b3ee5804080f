package io.quorate.region.storage.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.Version;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the newest versions of keys over all regions of a store, including tombstones and absent keys. A hit needs no
 * native call. Limited by bytes. Apply writes through it; readers fill it only under the rule of {@code ApplySequence}.
 * Thread-safe.
 *
 * <p>Apply needs everything of a version except its value, and most replicas are never read. So the value of a written
 * version is kept only if it is small, or if the key was read before. Repeated writes of a key update the same {@link
 * Cell}: new objects would cause garbage collection work on every replica.
 */
public final class NewestCache {
  /** Approximate size of an entry without its bytes: cache node, key, cell and array headers. */
  private static final int ENTRY_BYTES = 168;

  /** Maximum length of values that are always kept. */
  private static final int SMALL_VALUE = 64;

  /** Number of writes of a cached key from which it counts as hot. Uniform writes to many keys rarely reach it. */
  private static final int HOT_WRITES = 3;

  /** How often a key was written while it was cached. */
  public enum Heat {
    COLD,
    HOT,
    /** Hot, and its stored head is {@code Head.SEARCH}. */
    MARKED
  }

  private final Cache<Bytes, Cell> cells;

  public NewestCache(long bytes) {
    cells = Caffeine.newBuilder()
        .maximumWeight(bytes)
        .weigher((Bytes key, Cell cell) -> ENTRY_BYTES + key.length() + cell.valueLength())
        .executor(Runnable::run)
        .build();
  }

  /** Returns the version with its value; null if one of them is not cached. */
  @Nullable
  public Version get(Bytes key) {
    Cell cell = cells.getIfPresent(key);
    return cell == null ? null : cell.hasValue();
  }

  /**
   * Returns the version, possibly without its value; null if it is not cached. Used by apply. Does not count as a use
   * of the entry, since the following write does.
   */
  @Nullable
  public Version head(Bytes key) {
    Cell cell = cells.policy().getIfPresentQuietly(key);
    return cell == null ? null : cell.head();
  }

  /**
   * Stores a version that apply has just written. Readers can no longer store an older one, since the write has
   * started.
   *
   * @param marked whether the stored head of the key is {@code Head.SEARCH} now
   */
  public void written(Bytes key, Version version, boolean marked) {
    Cell cell = cells.getIfPresent(key);
    if (cell == null && version.version() == 1) {
      // Most new keys are not used again soon, and would only evict others.
      remove(key);
      return;
    }
    boolean keep = version.value().length() <= SMALL_VALUE
        || (cell != null && cell.valueLength() > SMALL_VALUE);
    Cell now = cell != null && cell.overwrite(version, keep) ? cell : new Cell(version, keep);
    now.countWrite(cell == null ? 0 : cell.writes(), marked);
    if (now != cell) {
      cells.put(key, now);
    }
  }

  public Heat heat(Bytes key) {
    Cell cell = cells.policy().getIfPresentQuietly(key);
    return cell == null ? Heat.COLD : cell.heat();
  }

  /**
   * Stores a version that was read from disk after a cache miss.
   *
   * @param current returns whether nothing was applied to the region since before the read
   */
  public void fill(Bytes key, Version version, BooleanSupplier current) {
    cells.asMap().compute(key, (same, present) -> {
      if (present == null) {
        return current.getAsBoolean() ? new Cell(version, true) : null;
      }
      present.complete(version, current);
      return present;
    });
  }

  /** Removes a key that apply has just written. Waits for a reader that is storing an older version. */
  public void remove(Bytes key) {
    cells.asMap().compute(key, (same, cell) -> null);
  }

  /** Removes the keys of a region that is no longer on this store. */
  public void forget(KeyRange range) {
    cells.asMap().keySet().removeIf(range::contains);
  }

  /**
   * Newest version of a key, with or without its value. The cache counts its length, which therefore changes only in
   * {@link #complete}, inside a computation of the cache. Thread-safe.
   */
  private static final class Cell {
    private long modRevision;
    private int sub;
    private long createRevision;
    private long version;
    private long lease;
    private long ttlMillis;

    @GuardedBy("this")
    private Bytes value;

    @GuardedBy("this")
    private boolean hasValue;

    @GuardedBy("this")
    private byte writes;

    @GuardedBy("this")
    private boolean marked;

    Cell(Version version, boolean hasValue) {
      this.hasValue = hasValue;
      this.value = hasValue ? version.value() : Bytes.EMPTY;
      number(version);
    }

    private void number(Version from) {
      modRevision = from.modRevision();
      sub = from.sub();
      createRevision = from.createRevision();
      version = from.version();
      lease = from.lease();
      ttlMillis = from.ttlMillis();
    }

    synchronized int writes() {
      return writes;
    }

    synchronized void countWrite(int before, boolean headIsMarked) {
      writes = (byte) Math.min(HOT_WRITES, before + 1);
      marked = headIsMarked;
    }

    synchronized Heat heat() {
      return marked ? Heat.MARKED : writes == HOT_WRITES ? Heat.HOT : Heat.COLD;
    }

    synchronized int valueLength() {
      return value.length();
    }

    synchronized Version head() {
      return new Version(modRevision, sub, createRevision, version, lease, value, ttlMillis);
    }

    synchronized @Nullable Version hasValue() {
      return hasValue ? head() : null;
    }

    /** Replaces the version. Returns false if this would change the length. */
    synchronized boolean overwrite(Version next, boolean keep) {
      int length = keep ? next.value().length() : 0;
      if (length != value.length()) {
        return false;
      }
      if (length > 0) {
        value = next.value();
      }
      hasValue = keep;
      number(next);
      return true;
    }

    /** Adds the missing value if the version is still the newest. */
    synchronized void complete(Version read, BooleanSupplier current) {
      if (!hasValue && current.getAsBoolean()) {
        value = read.value();
        hasValue = true;
        number(read);
      }
    }
  }
}
