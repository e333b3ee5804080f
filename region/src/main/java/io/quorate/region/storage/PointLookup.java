package io.quorate.region.storage;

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
final class PointLookup implements AutoCloseable {
  private final SharedStore store;
  private @Nullable RocksIterator opened;

  PointLookup(SharedStore store) {
    this.store = store;
  }

  /**
   * Returns the newest version at or below the revision; {@link Version#NONE} if there is none.
   *
   * @param value whether to load the value
   */
  Version at(Bytes key, long revision, boolean value) {
    if (opened == null) {
      opened = store.db().newIterator(store.data(), store.pointOptions());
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
      throw store.readFailed("reading key " + key, e);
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
