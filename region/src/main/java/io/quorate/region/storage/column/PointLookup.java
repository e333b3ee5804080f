package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.Keyspace;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Finds versions of single keys, with one filtered seek for each. Shows the state at its first lookup. Not thread-safe.
 * Must be closed.
 */
public final class PointLookup implements AutoCloseable {
  private final StoreDatabase database;
  private @Nullable RocksIterator opened;

  public PointLookup(StoreDatabase database) {
    this.database = database;
  }

  /**
   * Returns the newest version at or below the revision; {@link Version#NONE} if there is none.
   *
   * @param value whether to load the value
   */
  public Version at(Bytes key, long revision, boolean value) {
    if (opened == null) {
      opened = database.db().newIterator(database.data(), database.pointOptions());
    }
    RocksIterator versions = opened;
    byte[] place = VersionKey.seek(Keyspace.USER, key, revision);
    versions.seek(place);
    if (versions.isValid()) {
      byte[] found = versions.key();
      return VersionKey.sameKey(place, found)
          ? VersionRecord.decode(found, versions.value(), value)
          : Version.NONE;
    }
    try {
      versions.status();
    } catch (RocksDBException e) {
      throw database.readFailed("reading key " + key, e);
    }
    return Version.NONE;
  }

  @Override
  public void close() {
    if (opened != null) {
      opened.close();
    }
  }
}
