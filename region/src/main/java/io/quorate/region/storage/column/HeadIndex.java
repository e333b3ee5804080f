package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.format.Head;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;

/**
 * The column family {@code heads}: {@code keyspace ‖ user key → } {@link Head}. It finds the newest
 * version of a key of any length with one filtered point read. A head either describes a version in
 * {@code data}, or holds it {@linkplain Head#inPlace in place}. Thread-safe.
 */
/*
 * Once the family exists, every apply write contains the heads of its keys. So a head that exists is the newest version, or
 * {@link Head#SEARCH}.
 * A missing head means that the key has no version only after HeadIndexer has passed the whole region. The head of a
 * deleted key is removed before its tombstone.
 */
public final class HeadIndex {
  private final StoreDatabase database;
  private final ColumnFamilyHandle family;
  private final int familyId;

  HeadIndex(StoreDatabase database, ColumnFamilyHandle family) {
    this.database = database;
    this.family = family;
    this.familyId = family.getID();
  }

  public static byte[] storageKey(Bytes key) {
    byte[] stored = new byte[1 + key.length()];
    stored[0] = Keyspace.USER.prefix();
    System.arraycopy(key.unsafeArray(), 0, stored, 1, key.length());
    return stored;
  }

  static Bytes userKey(byte[] stored) {
    return Bytes.wrap(Arrays.copyOfRange(stored, 1, stored.length));
  }

  public static RegionColumnRanges.FamilySlice slice(KeyRange range) {
    byte[] upper = range.isUnbounded() ? VersionKey.endOf(Keyspace.USER) : storageKey(range.end());
    return new RegionColumnRanges.FamilySlice(
        StoreDatabase.HEADS, Bytes.wrap(storageKey(range.start())), Bytes.wrap(upper));
  }

  /** Returns the heads of the keys in their order; null for each key that has none. */
  public List<@Nullable Head> getAll(List<Bytes> keys) {
    List<byte[]> stored = new ArrayList<>(keys.size());
    keys.forEach(key -> stored.add(storageKey(key)));
    List<@Nullable Head> heads = new ArrayList<>(keys.size());
    for (byte @Nullable [] record : database.readAll(family, stored)) {
      heads.add(record == null ? null : Head.decode(record));
    }
    return heads;
  }

  public void put(WriteBatchEncoder batch, Bytes key, Head head) {
    batch.put(familyId, storageKey(key), head.encode());
  }

  public void delete(WriteBatchEncoder batch, Bytes key) {
    batch.delete(familyId, storageKey(key));
  }
}
