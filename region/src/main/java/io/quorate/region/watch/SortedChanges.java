package io.quorate.region.watch;

import io.quorate.memory.ExternalSort;
import io.quorate.memory.SortCursor;
import io.quorate.memory.Spool;
import io.quorate.model.Bytes;
import io.quorate.region.storage.ChangeRevision;
import io.quorate.region.storage.IndexedChange;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a scan has found, in the order of their revisions. Not thread-safe. Blocks on
 * disk I/O.
 */
final class SortedChanges {
  private static final int BLOCK_BYTES = 16 << 10;

  private final ExternalSort<ChangeRevision, IndexedChange> sort;

  /** Null before the first seek. */
  private @Nullable SortCursor<ChangeRevision, IndexedChange> cursor;

  /** Position after which the cursor continues; null before the first seek. */
  private @Nullable ChangeRevision position;

  private boolean closed;

  SortedChanges(Spool spool) {
    this.sort = new ExternalSort<>(spool, new Format(), BLOCK_BYTES, /* runBytes= */ 0);
  }

  /** Adds changes that are in order. Must be called before the first {@link #seek}. */
  void addRun(List<IndexedChange> changes) {
    sort.addRun(changes);
  }

  /** Continues after a position. Reads nothing if the next change remains the same. */
  void seek(ChangeRevision after) {
    IndexedChange next = peek();
    if (position == null
        || after.compareTo(position) < 0
        || (next != null && next.place().compareTo(after) <= 0)) {
      cursor = sort.from(after);
      skipPast(after);
    }
  }

  /** Returns the next change without moving; null at the end. */
  @Nullable
  IndexedChange peek() {
    return cursor == null ? null : cursor.peek();
  }

  /** Returns the next change; null at the end. */
  @Nullable
  IndexedChange next() {
    IndexedChange next = peek();
    if (next != null) {
      skipPast(next.place());
    }
    return next;
  }

  private void skipPast(ChangeRevision place) {
    position = place;
    while (cursor != null && cursor.isAt(place)) {
      cursor.next();
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Deletes the file. Idempotent. */
  void close() {
    closed = true;
    sort.close();
  }

  private static final class Format implements ExternalSort.Format<ChangeRevision, IndexedChange> {
    /**
     * Size of an encoded change without its key: revision, sub-revision, type, length of the key.
     */
    private static final int FIXED_BYTES = Long.BYTES + Integer.BYTES + 1 + Integer.BYTES;

    @Override
    public ChangeRevision key(IndexedChange change) {
      return change.place();
    }

    @Override
    public int size(IndexedChange change) {
      return FIXED_BYTES + change.key().length();
    }

    @Override
    public void write(IndexedChange change, ByteBuffer out) {
      out.putLong(change.revision())
          .putInt(change.place().sub())
          .put((byte) (change.delete() ? 1 : 0))
          .putInt(change.key().length())
          .put(change.key().unsafeArray());
    }

    @Override
    public IndexedChange read(ByteBuffer in) {
      ChangeRevision place = new ChangeRevision(in.getLong(), in.getInt());
      boolean delete = in.get() != 0;
      byte[] key = new byte[in.getInt()];
      in.get(key);
      return new IndexedChange(place, Bytes.wrap(key), delete);
    }
  }
}
