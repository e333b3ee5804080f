package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.format.Head;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the newest versions of keys from disk, many at a time. Uses the {@link HeadIndex}, and
 * searches {@code data} for keys that it does not cover yet. Thread-safe. Blocks on disk I/O.
 */
public final class NewestReader {
  /** Size of the values after which a batch ends. */
  private static final int BATCH_BYTES = 1 << 20;

  private final StoreDatabase database;
  private final BooleanSupplier indexed;

  /** @param indexed returns whether every key of the region has its head */
  public NewestReader(StoreDatabase database, BooleanSupplier indexed) {
    this.database = database;
    this.indexed = indexed;
  }

  /** Returns the heads of the keys, in their order. */
  public List<Head> heads(List<Bytes> keys) {
    // Before the read: a head that was missing may be added, and the index be completed, meanwhile.
    boolean complete = indexed.getAsBoolean();
    HeadIndex index = database.heads();
    List<@Nullable Head> found =
        index == null ? Collections.nCopies(keys.size(), null) : index.getAll(keys);
    List<Head> heads = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      Head head = found.get(i);
      if (head == null ? !complete : head.equals(Head.SEARCH)) {
        heads.add(Head.of(search(keys.get(i))));
      } else {
        heads.add(head == null ? Head.NONE : head);
      }
    }
    return heads;
  }

  /**
   * Returns the newest versions of the first keys with their values: of at least one, and of all
   * unless the values are large.
   */
  public List<Head> versions(List<Bytes> keys) {
    List<Head> heads = heads(keys);
    List<byte[]> wanted = new ArrayList<>(keys.size());
    int count = 0;
    for (long bytes = 0; count < keys.size() && bytes < BATCH_BYTES; count++) {
      Head head = heads.get(count);
      if (!head.hasValue()) {
        wanted.add(VersionKey.encode(Keyspace.USER, keys.get(count), head.version()));
        bytes += head.valueBytes();
      }
    }

    List<byte @Nullable []> records = database.readAll(database.data(), wanted);
    List<Head> versions = new ArrayList<>(keys.size());
    int next = 0;
    for (int i = 0; i < count; i++) {
      if (heads.get(i).hasValue()) {
        versions.add(heads.get(i));
      } else {
        versions.add(Head.withValue(decode(keys.get(i), wanted.get(next), records.get(next))));
        next++;
      }
    }
    return versions;
  }

  private Version decode(Bytes key, byte[] storageKey, byte @Nullable [] record) {
    // Since its head was read, the version may have been moved into it, or replaced and collected.
    return record == null ? search(key) : VersionRecord.decode(storageKey, record, true);
  }

  private Version search(Bytes key) {
    return VersionScan.first(
        VersionCursor.of(database, KeyRange.single(key)), VersionSource.NEWEST);
  }

  /** Iterates over a range, see {@link VersionSource#keyCursor}. */
  public KeyCursor scan(KeyRange range, long revision, boolean values) {
    return database.hasVersionsInPlace() && indexed.getAsBoolean()
        ? new HeadScan(database, range, revision, values)
        : new VersionScan(VersionCursor.of(database, range), revision, values);
  }

  /** Same as {@link #scan}, in descending order. */
  public KeyCursor scanReverse(KeyRange range, long revision, boolean values) {
    // The iterators over a single key use prefix filters, which only work forward.
    return range.isEmpty() || range.isSingle()
        ? scan(range, revision, values)
        : new ReverseScan(
            database,
            range,
            revision,
            values,
            database.hasVersionsInPlace() && indexed.getAsBoolean());
  }
}
