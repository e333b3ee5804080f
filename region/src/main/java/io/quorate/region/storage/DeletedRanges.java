package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.KeyCounter;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.transaction.LockTable;
import io.quorate.region.transaction.WriteLock;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Hides ranges whose deletion is committed, but has not written all tombstones yet. So reads need
 * not wait for a large deletion. Shows the locks at its creation, which must be before the data is
 * read. Immutable.
 */
final class DeletedRanges implements VersionSource {
  private final VersionSource base;

  /** In key order. */
  private final List<WriteLock> deletions;

  private DeletedRanges(VersionSource base, List<WriteLock> deletions) {
    this.base = base;
    this.deletions = deletions;
  }

  /** Returns the versions of a range for a read at the revision. */
  static DeletedRanges of(VersionSource base, LockTable locks, KeyRange range, long revision) {
    return new DeletedRanges(
        base,
        locks.holdingBack(range, revision, Integer.MAX_VALUE).stream()
            .filter(WriteLock::isCommittedDeletion)
            .toList());
  }

  /** Returns whether the lock is a committed deletion that this view applies. */
  boolean applies(WriteLock lock) {
    return lock.isCommittedDeletion()
        && deletions.stream()
            .anyMatch(
                known -> known.txn().equals(lock.txn()) && known.range().contains(lock.range()));
  }

  @Override
  public Version newest(Bytes key) {
    return at(key, NEWEST);
  }

  @Override
  public Version at(Bytes key, long revision) {
    return deletions.stream().anyMatch(lock -> lock.range().contains(key))
        ? Version.NONE
        : base.at(key, revision);
  }

  @Override
  public Optional<KeyCounter> counter(KeyRange range, long revision) {
    return deletions.isEmpty() ? base.counter(range, revision) : Optional.empty();
  }

  @Override
  public Optional<KeyRange> emptyAround(Bytes key, long revision) {
    return base.emptyAround(key, revision);
  }

  @Override
  public KeyCursor keyCursor(KeyRange range, long revision, boolean values) {
    return new Concatenation(
        visible(range).map(part -> base.keyCursor(part, revision, values)).toList());
  }

  @Override
  public KeyCursor scanReverse(KeyRange range, long revision, boolean values) {
    return new Concatenation(visible(range)
        .sorted(Comparator.comparing(KeyRange::start).reversed())
        .map(part -> base.scanReverse(part, revision, values))
        .toList());
  }

  private Stream<KeyRange> visible(KeyRange range) {
    return UnownedRanges.gaps(deletions.stream().map(WriteLock::range).toList()).stream()
        .filter(range::overlaps)
        .map(range::intersect);
  }

  /** Walks over one range after the other. */
  private static final class Concatenation implements KeyCursor {
    private final List<KeyCursor> parts;
    private int current;

    Concatenation(List<KeyCursor> parts) {
      this.parts = parts;
    }

    @Override
    public boolean next() {
      while (current < parts.size() && !parts.get(current).next()) {
        current++;
      }
      return current < parts.size();
    }

    @Override
    public Bytes key() {
      return parts.get(current).key();
    }

    @Override
    public boolean isLive() {
      return parts.get(current).isLive();
    }

    @Override
    public Version version() {
      return parts.get(current).version();
    }

    @Override
    public void close() {
      parts.forEach(KeyCursor::close);
    }
  }
}
