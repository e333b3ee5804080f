package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.Keyspace;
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
 * Reads the newest versions of keys from disk, many at a time. Uses the {@link HeadIndex}, and searches {@code data} for keys
 * that it does not cover yet. Thread-safe. Blocks on disk I/O.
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
    try (PointLookup search = new PointLookup(database)) {
      for (int i = 0; i < keys.size(); i++) {
        Head head = found.get(i);
        if (head == null ? !complete : head.equals(Head.SEARCH)) {
          heads.add(Head.of(search.at(keys.get(i), VersionSource.NEWEST, true)));
        } else {
          heads.add(head == null ? Head.NONE : head);
        }
      }
    }
    return heads;
  }

  /** Returns the newest versions of the first keys with their values: of at least one, and of all unless the values are large. */
  public List<Version> versions(List<Bytes> keys) {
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
    List<Version> versions = new ArrayList<>(keys.size());
    int next = 0;
    for (int i = 0; i < count; i++) {
      if (heads.get(i).hasValue()) {
        versions.add(heads.get(i).version());
      } else {
        versions.add(decode(keys.get(i), wanted.get(next), records.get(next)));
        next++;
      }
    }
    return versions;
  }

  private Version decode(Bytes key, byte[] storageKey, byte @Nullable [] record) {
    if (record != null) {
      return VersionRecord.decode(storageKey, record, true);
    }
    // The version was replaced and collected after its head was read.
    try (PointLookup search = new PointLookup(database)) {
      return search.at(key, VersionSource.NEWEST, true);
    }
  }
}
