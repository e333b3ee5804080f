package io.quorate.region.storage.column;

import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.format.Head;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/**
 * Moves forward over the versions of a range in the order of their {@link VersionKey}s. Shows each
 * once, whether it is in {@code data}, in place in its head, or in both. Shows the state at its
 * creation. Not thread-safe. Must be closed.
 */
public final class VersionCursor implements AutoCloseable {
  private final RangeIterators iterators;
  private final RecordIterator data;
  private final KeyRange range;
  private Head head = Head.NONE;

  /**
   * Storage key that the version of {@link #head} has or would have in {@code data}; null after the
   * last head.
   */
  private byte @Nullable [] headPlace;

  private boolean onHead;

  private VersionCursor(
      StoreDatabase database, KeyRange range, ReadOptions options, boolean withHeads) {
    this.iterators = new RangeIterators(database, range, options, withHeads);
    this.data = iterators.data();
    this.range = range;
  }

  /** Opens a cursor for a request. */
  public static VersionCursor of(StoreDatabase database, KeyRange range) {
    return new VersionCursor(database, range, new ReadOptions(), /* withHeads= */ true);
  }

  /** Opens a cursor whose blocks are not cached. */
  public static VersionCursor uncached(StoreDatabase database, KeyRange range) {
    return new VersionCursor(
        database, range, new ReadOptions().setFillCache(false), /* withHeads= */ true);
  }

  /** Like {@link #uncached}, for an earlier state. */
  public static VersionCursor pinned(StoreDatabase database, KeyRange range, Snapshot snapshot) {
    return new VersionCursor(
        database,
        range,
        new ReadOptions().setFillCache(false).setSnapshot(snapshot),
        /* withHeads= */ true);
  }

  /**
   * Opens a cursor without the versions in place. It shows all tombstones and all replaced
   * versions.
   */
  public static VersionCursor ofData(StoreDatabase database, KeyRange range) {
    return new VersionCursor(
        database, range, new ReadOptions().setFillCache(range.isSingle()), /* withHeads= */ false);
  }

  /** Moves a new cursor to the first version. */
  public void start() {
    startAt(VersionSource.NEWEST);
  }

  /**
   * Like {@link #start}, but skips the versions of the range's start key that are above the
   * revision.
   */
  void startAt(long revision) {
    advanceTo(VersionKey.seek(Keyspace.USER, range.start(), revision));
  }

  /** Moves to the first version at or after a position in the range. Never moves back. */
  public void advanceTo(byte[] target) {
    data.advanceTo(target);
    RecordIterator heads = iterators.heads();
    if (heads != null && (headPlace == null || isHeadBefore(target))) {
      heads.advanceTo(HeadIndex.storageKey(VersionKey.key(target)));
      readHead(heads);
      if (isHeadBefore(target)) {
        nextHead();
      }
    }
    choose();
  }

  public void next() {
    if (!onHead || Arrays.equals(headPlace, data.key())) {
      data.next();
    }
    if (onHead) {
      nextHead();
    }
    choose();
  }

  private boolean isHeadBefore(byte[] target) {
    return headPlace != null && Arrays.compareUnsigned(headPlace, target) < 0;
  }

  private boolean isHeadFirst() {
    return headPlace != null
        && (data.key() == null || Arrays.compareUnsigned(headPlace, data.key()) <= 0);
  }

  private void choose() {
    while (isHeadFirst() && !head.inPlace()) {
      nextHead();
    }
    onHead = isHeadFirst();
  }

  private void nextHead() {
    RecordIterator heads = Objects.requireNonNull(iterators.heads());
    heads.next();
    readHead(heads);
  }

  private void readHead(RecordIterator heads) {
    byte[] key = heads.key();
    head = key == null ? Head.NONE : Head.decode(heads.value());
    headPlace = key == null
        ? null
        : VersionKey.encode(Keyspace.USER, HeadIndex.userKey(key), head.version());
  }

  /** Returns whether the cursor is on a version. The methods below require it. */
  public boolean isValid() {
    return onHead || data.key() != null;
  }

  /** Returns the {@link VersionKey}. */
  public byte[] place() {
    return Objects.requireNonNull(onHead ? headPlace : data.key());
  }

  /** Returns the version, with its value if that is requested. */
  public Version version(boolean value) {
    if (onHead) {
      return value ? head.version() : head.version().withoutValue();
    }
    return iterators.dataVersion(value);
  }

  /** Returns the {@link VersionRecord}, at least up to its value. */
  public byte[] recordStart() {
    return onHead ? head.toVersionRecord() : data.value(VersionRecord.HEAD_BYTES);
  }

  /** Returns the length of the value. */
  public int valueBytes() {
    return onHead ? head.valueBytes() : VersionRecord.valueBytes(recordStart(), data.valueBytes());
  }

  @Override
  public void close() {
    iterators.close();
  }
}
