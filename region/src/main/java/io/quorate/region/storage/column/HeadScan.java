package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.format.Head;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;

/**
 * Iterates over a range in which every key has its head. Reads {@code data} only for long values
 * and for heads above the revision. Shows the state at its creation. Not thread-safe. Must be
 * closed.
 */
final class HeadScan implements KeyCursor {
  private final RangeIterators iterators;
  private final RecordIterator heads;
  private final long revision;
  private final boolean values;
  private Bytes key;

  /** Null if the current version is the record at the iterator of {@code data}. */
  private @Nullable Head head;

  HeadScan(StoreDatabase database, KeyRange range, long revision, boolean values) {
    this.iterators = new RangeIterators(database, range, new ReadOptions(), /* withHeads= */ true);
    this.heads = Objects.requireNonNull(iterators.heads());
    this.revision = revision;
    this.values = values;
    this.key = range.start();
  }

  @Override
  public boolean next() {
    if (heads.key() == null) {
      heads.advanceTo(HeadIndex.storageKey(key));
    } else {
      heads.next();
    }
    for (byte[] stored = heads.key(); stored != null; heads.next(), stored = heads.key()) {
      key = HeadIndex.userKey(stored);
      Head newest = Head.decode(heads.value());
      head =
          newest.version().modRevision() > revision || newest.equals(Head.SEARCH) ? null : newest;
      if (head != null || findInData()) {
        return true;
      }
    }
    return false;
  }

  private boolean findInData() {
    byte[] target = VersionKey.seek(Keyspace.USER, key, revision);
    iterators.data().advanceTo(target);
    byte[] found = iterators.data().key();
    return found != null && VersionKey.sameKey(target, found);
  }

  @Override
  public Bytes key() {
    return key;
  }

  @Override
  public boolean isLive() {
    return head != null
        ? head.version().isLive()
        : !VersionKey.isTombstone(Objects.requireNonNull(iterators.data().key()));
  }

  @Override
  public Version version() {
    return head == null
        ? iterators.dataVersion(values)
        : iterators.headVersion(key, head, values, RecordIterator::advanceTo);
  }

  @Override
  public void close() {
    iterators.close();
  }
}
