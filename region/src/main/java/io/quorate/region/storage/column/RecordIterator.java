package io.quorate.region.storage.column;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Moves forward over the records of one family, up to a bound. A failed read throws. Not
 * thread-safe.
 */
final class RecordIterator {
  /** Number of records to step over before a seek. A seek costs about as much as these steps. */
  private static final int STEPS_BEFORE_SEEK = 6;

  /**
   * Length from which a value costs more than a seek. RocksDB reads the blob of every record that
   * an iterator passes.
   */
  private static final int LONG_VALUE_BYTES = 8 << 10;

  private static final byte[] NOTHING = new byte[0];

  private final StoreDatabase database;
  private final RocksIterator records;
  private final byte[] upper;
  private byte @Nullable [] key;
  private boolean started;

  RecordIterator(StoreDatabase database, RocksIterator records, byte[] upper) {
    this.database = database;
    this.records = records;
    this.upper = upper;
  }

  /** Returns the current storage key; null at the end, and before the first {@link #advanceTo}. */
  byte @Nullable [] key() {
    return key;
  }

  byte[] value() {
    return records.value();
  }

  /** Returns at most the first bytes of the value. */
  byte[] value(int maxBytes) {
    byte[] start = new byte[maxBytes];
    int length = records.value(start);
    return length < maxBytes ? Arrays.copyOf(start, length) : start;
  }

  int valueBytes() {
    return records.value(NOTHING);
  }

  void next() {
    records.next();
    fetch();
  }

  /**
   * Moves to the first record at or after the target. Never moves back, so it passes a run of
   * deleted records only once.
   */
  void advanceTo(byte[] target) {
    // The records after a long value are likely to be its older versions.
    for (int i = 0;
        i < STEPS_BEFORE_SEEK && isBefore(target) && valueBytes() < LONG_VALUE_BYTES;
        i++) {
      next();
    }
    if (!started || isBefore(target)) {
      started = true;
      records.seek(target);
      fetch();
    }
  }

  private boolean isBefore(byte[] target) {
    return key != null && Arrays.compareUnsigned(key, target) < 0;
  }

  private void fetch() {
    try {
      byte[] found = StoreDatabase.isValid(records) ? records.key() : null;
      key = found != null && Arrays.compareUnsigned(found, upper) < 0 ? found : null;
    } catch (RocksDBException e) {
      throw database.readFailed("reading a range", e);
    }
  }
}
