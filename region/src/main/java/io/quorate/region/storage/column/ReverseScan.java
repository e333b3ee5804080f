package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.format.Head;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a range in descending key order, in every storage layout. Shows the state at its
 * creation. Not thread-safe. Must be closed.
 */
final class ReverseScan implements KeyCursor {
  private final RangeIterators iterators;
  private final RecordIterator data;
  private final @Nullable RecordIterator heads;
  private final KeyRange range;
  private final long revision;
  private final boolean values;
  private final boolean indexed;
  private boolean started;

  /** The end of the range before the first key. */
  private Bytes key;

  /** Whether {@link #heads} is on the record of the current key. */
  private boolean onHead;

  /** Null if the current version is the record at {@link #data}. */
  private @Nullable Head head;

  /** @param indexed whether every key has its head, so that no keys are searched in {@code data} */
  ReverseScan(
      StoreDatabase database, KeyRange range, long revision, boolean values, boolean indexed) {
    this.iterators = RangeIterators.reverse(database, range);
    this.data = iterators.data();
    this.heads = iterators.heads();
    this.range = range;
    this.revision = revision;
    this.values = values;
    this.indexed = indexed;
    this.key = range.end();
  }

  @Override
  public boolean next() {
    while (previousKey()) {
      head = onHead ? visibleHead() : null;
      if (head != null || findInData()) {
        return true;
      }
    }
    return false;
  }

  /** Moves to the next smaller key that has a version at any revision. */
  private boolean previousKey() {
    Bytes inHeads = heads == null ? null : previousIn(heads);
    Bytes inData = indexed ? null : previousInData();
    onHead = inHeads != null && (inData == null || inHeads.compareTo(inData) >= 0);
    Bytes found = onHead ? inHeads : inData;
    if (found == null) {
      return false;
    }
    key = found;
    return true;
  }

  private @Nullable Bytes previousIn(RecordIterator index) {
    if (!started) {
      started = true;
      index.retreatBefore(HeadIndex.slice(range).upper().unsafeArray());
    } else if (onHead) {
      index.previous();
    }
    byte[] stored = index.key();
    return stored == null ? null : HeadIndex.userKey(stored);
  }

  private @Nullable Bytes previousInData() {
    data.retreatBefore(DataRange.upper(key));
    byte[] stored = data.key();
    return stored == null ? null : VersionKey.key(stored);
  }

  private @Nullable Head visibleHead() {
    Head newest = Head.decode(Objects.requireNonNull(heads).value());
    return newest.version().modRevision() > revision || newest.equals(Head.SEARCH) ? null : newest;
  }

  /**
   * Checks the key's oldest version first. A forward seek that finds no version would pass all
   * deleted records after the key, and do so again for each smaller key.
   */
  private boolean findInData() {
    byte[] target = VersionKey.seek(Keyspace.USER, key, revision);
    data.retreatBefore(VersionKey.after(target));
    byte[] oldest = data.key();
    if (oldest == null || Arrays.compareUnsigned(oldest, target) < 0) {
      return false;
    }
    data.seek(target);
    return true;
  }

  @Override
  public Bytes key() {
    return key;
  }

  @Override
  public boolean isLive() {
    return head != null
        ? head.version().isLive()
        : !VersionKey.isTombstone(Objects.requireNonNull(data.key()));
  }

  @Override
  public Version version() {
    return head == null
        ? iterators.dataVersion(values)
        : iterators.headVersion(key, head, values, RecordIterator::seek);
  }

  @Override
  public void close() {
    iterators.close();
  }
}
