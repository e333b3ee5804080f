package io.quorate.memory;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A hash map in the order of insertion whose table shrinks with it. The JDK's maps keep their
 * largest table for ever, so their memory stays when the accounts of their entries have returned.
 *
 * <p>Only {@link #remove(Object)} and {@link #clear} shrink the table; a removal through an
 * iterator leaves that to the next of them. Not thread-safe.
 */
public final class ShrinkingMap<K, V> extends AbstractMap<K, V> {
  /** A table for this many entries is not worth replacing. */
  private static final int SMALL = 64;

  private Map<K, V> entries = new LinkedHashMap<>();
  private int peak;

  /** Returns a set with the same properties. */
  public static <E> Set<E> newSet() {
    return Collections.newSetFromMap(new ShrinkingMap<>());
  }

  @Override
  public int size() {
    return entries.size();
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return entries.containsKey(key);
  }

  @Override
  public @Nullable V get(@Nullable Object key) {
    return entries.get(key);
  }

  @Override
  public @Nullable V put(K key, V value) {
    V previous = entries.put(key, value);
    peak = Math.max(peak, entries.size());
    return previous;
  }

  @Override
  public @Nullable V remove(@Nullable Object key) {
    V removed = entries.remove(key);
    // The removal of an absent key must not disturb an iteration.
    if (removed != null || entries.isEmpty()) {
      shrink();
    }
    return removed;
  }

  @Override
  public void clear() {
    entries.clear();
    shrink();
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    // Views outlive a table, so this one must not be the table's own.
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<K, V>> iterator() {
        return entries.entrySet().iterator();
      }

      @Override
      public int size() {
        return entries.size();
      }
    };
  }

  /** Copies one entry for every three that were removed, at most. */
  private void shrink() {
    if (peak > SMALL && entries.size() < peak / 4) {
      entries = new LinkedHashMap<>(entries);
      peak = entries.size();
    }
  }
}
