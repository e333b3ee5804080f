package io.quorate.region.mvcc;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Shows versions that are not written yet on top of another source. Not thread-safe. Every scan
 * must end before the next {@link #add}.
 */
public final class PendingVersions implements VersionSource {
  private final VersionSource base;
  private final Map<Bytes, Pending> byKey = new HashMap<>();
  /**
   * The pending versions in key order. Created by the first scan and then kept current; null
   * before, since most batches never walk.
   */
  private @Nullable TreeMap<Bytes, Pending> inOrder;

  /**
   * Numbered by their position. Their tombstones are shown with the first sub-revision of the
   * deletion.
   */
  private final List<BulkDeletion> deletions = new ArrayList<>(0);

  public PendingVersions(VersionSource base) {
    this.base = base;
  }

  /** Adds a version. It must be newer than all other versions of its key. */
  public void add(Bytes key, Version version) {
    Pending added = new Pending(version, deletions.size(), byKey.get(key));
    byKey.put(key, added);
    if (inOrder != null) {
      inOrder.put(key, added);
    }
  }

  /**
   * Deletes the keys of a range that are live now. Its revision must not be below any of theirs.
   */
  public void add(BulkDeletion deletion) {
    deletions.add(deletion);
  }

  /** Returns the keys of the added versions. */
  public Set<Bytes> keys() {
    return Collections.unmodifiableSet(byKey.keySet());
  }

  /** Scans the range of a bulk deletion in the state that it found, without values. */
  public KeyCursor scanBefore(int deletion) {
    return keyCursor(
        deletions.get(deletion).range(),
        NEWEST,
        /* values= */ false,
        deletion,
        /* reverse= */ false);
  }

  /** Returns the newest version of the key if one was added after a bulk deletion. */
  public Optional<Version> writtenAfter(int deletion, Bytes key) {
    Pending pending = byKey.get(key);
    return pending != null && pending.deletionsBefore > deletion
        ? Optional.of(newest(key))
        : Optional.empty();
  }

  /**
   * Returns the newest version that was added for the key up to the revision; null if there is
   * none. Ignores bulk deletions.
   */
  public @Nullable Version added(Bytes key, long revision) {
    Pending pending = visible(byKey.get(key), revision, deletions.size());
    return pending == null ? null : pending.version;
  }

  /** Returns whether the version is the last one that was added for its key. */
  public boolean isNewest(Bytes key, Version version) {
    Pending pending = byKey.get(key);
    return pending != null
        && pending.version.modRevision() == version.modRevision()
        && pending.version.sub() == version.sub()
        && newest(key).isLive() == version.isLive();
  }

  @Override
  public Version newest(Bytes key) {
    Pending pending = byKey.isEmpty() ? null : byKey.get(key);
    Version version = pending == null ? base.newest(key) : pending.version;
    return unlessDeleted(key, version, pending, NEWEST, deletions.size());
  }

  @Override
  public Version head(Bytes key) {
    Pending pending = byKey.isEmpty() ? null : byKey.get(key);
    Version version = pending == null ? base.head(key) : pending.version;
    return unlessDeleted(key, version, pending, NEWEST, deletions.size());
  }

  @Override
  public Version at(Bytes key, long revision) {
    return at(key, revision, deletions.size());
  }

  /**
   * @param upTo number of the bulk deletion before which the state is shown; the same in the
   *     methods below
   */
  private Version at(Bytes key, long revision, int upTo) {
    Pending pending = visible(byKey.get(key), revision, upTo);
    Version version = pending == null ? base.at(key, revision) : pending.version;
    return unlessDeleted(key, version, pending, revision, upTo);
  }

  /** @param pending the entry of the version; null if it comes from the base */
  private Version unlessDeleted(
      Bytes key, Version version, @Nullable Pending pending, long revision, int upTo) {
    if (upTo == 0 || !version.isLive()) {
      return version;
    }
    Version tombstone = tombstone(key, pending, overlapping(KeyRange.single(key), revision, upTo));
    return tombstone == null ? version : tombstone;
  }

  /** Returns the numbers of the bulk deletions that a read of the range at the revision can see. */
  private int[] overlapping(KeyRange range, long revision, int upTo) {
    return IntStream.range(0, upTo)
        .filter(number -> deletions.get(number).revision() <= revision
            && deletions.get(number).range().overlaps(range))
        .toArray();
  }

  /**
   * Returns the tombstone of the first of these deletions that follows a live version; null if none
   * does.
   */
  private @Nullable Version tombstone(Bytes key, @Nullable Pending pending, int[] numbers) {
    for (int number : numbers) {
      BulkDeletion deletion = deletions.get(number);
      if ((pending == null || pending.deletionsBefore <= number)
          && deletion.range().contains(key)) {
        return Version.tombstone(deletion.revision(), deletion.firstSub());
      }
    }
    return null;
  }

  @Override
  public KeyCursor keyCursor(KeyRange range, long revision, boolean values) {
    return keyCursor(range, revision, values, deletions.size(), /* reverse= */ false);
  }

  @Override
  public KeyCursor scanReverse(KeyRange range, long revision, boolean values) {
    return keyCursor(range, revision, values, deletions.size(), /* reverse= */ true);
  }

  private KeyCursor keyCursor(
      KeyRange range, long revision, boolean values, int upTo, boolean reverse) {
    KeyCursor merged = merge(range, revision, values, upTo, reverse);
    if (upTo == 0) {
      return merged;
    }
    int[] numbers = overlapping(range, revision, upTo);
    return new DeletingKeyScan(
        merged, key -> tombstone(key, visible(byKey.get(key), revision, upTo), numbers));
  }

  private KeyCursor merge(
      KeyRange range, long revision, boolean values, int upTo, boolean reverse) {
    KeyCursor below = reverse
        ? base.scanReverse(range, revision, values)
        : base.keyCursor(range, revision, values);
    if (range.isEmpty() || byKey.isEmpty()) {
      return below;
    }
    TreeMap<Bytes, Pending> sorted = inOrder;
    if (sorted == null) {
      sorted = new TreeMap<>(byKey);
      inOrder = sorted;
    }
    NavigableMap<Bytes, Pending> inside = range.isUnbounded()
        ? sorted.tailMap(range.start(), true)
        : sorted.subMap(range.start(), true, range.end(), false);
    return inside.isEmpty() ? below : new Merge(inside, below, revision, values, upTo, reverse);
  }

  private static @Nullable Pending visible(@Nullable Pending newest, long revision, int upTo) {
    for (Pending at = newest; at != null; at = at.older) {
      if (at.version.modRevision() <= revision && at.deletionsBefore <= upTo) {
        return at;
      }
    }
    return null;
  }

  private record Pending(
      Version version, int deletionsBefore, @Nullable Pending older) {}

  /**
   * Merges the pending versions with a scan of the base. A pending version hides the base's version
   * of the same key.
   */
  private static final class Merge implements KeyCursor {
    private final Iterator<Map.Entry<Bytes, Pending>> pending;
    private final KeyCursor base;
    private final long revision;
    private final boolean values;
    private final int upTo;
    private final Comparator<Bytes> keyOrder;
    private @Nullable Bytes pendingKey;
    private Version pendingVersion = Version.NONE;
    private boolean baseReady;
    private boolean onBase;
    private boolean fresh = true;

    Merge(
        NavigableMap<Bytes, Pending> pending,
        KeyCursor base,
        long revision,
        boolean values,
        int upTo,
        boolean reverse) {
      this.pending = (reverse ? pending.descendingMap() : pending).entrySet().iterator();
      this.keyOrder = reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
      this.values = values;
      this.base = base;
      this.revision = revision;
      this.upTo = upTo;
      stepPending();
      baseReady = base.next();
    }

    private void stepPending() {
      pendingKey = null;
      while (pendingKey == null && pending.hasNext()) {
        Map.Entry<Bytes, Pending> entry = pending.next();
        Pending shown = visible(entry.getValue(), revision, upTo);
        if (shown != null) {
          pendingKey = entry.getKey();
          // As a stored version: a sorted read counts the values that it gets.
          pendingVersion = values ? shown.version : shown.version.withoutValue();
        }
      }
    }

    @Override
    public boolean next() {
      if (!fresh) {
        if (onBase) {
          baseReady = base.next();
        } else {
          stepPending();
        }
      }
      fresh = false;
      if (pendingKey == null) {
        onBase = true;
        return baseReady;
      }
      int order = baseReady ? keyOrder.compare(pendingKey, base.key()) : -1;
      if (order == 0) {
        baseReady = base.next();
      }
      onBase = order > 0;
      return true;
    }

    @Override
    public Bytes key() {
      return onBase || pendingKey == null ? base.key() : pendingKey;
    }

    @Override
    public boolean isLive() {
      return onBase ? base.isLive() : pendingVersion.isLive();
    }

    @Override
    public Version version() {
      return onBase ? base.version() : pendingVersion;
    }

    @Override
    public void close() {
      base.close();
    }
  }
}
