package io.quorate.region.storage.column;

import io.quorate.model.KeyRange;
import java.util.function.LongSupplier;

/**
 * The versions of a range with the lengths of their values, as of the creation of this object. Not
 * thread-safe. Must be closed.
 */
public interface VersionLengths extends AutoCloseable {

  /** Receives the versions in the order of their keys in {@code data}. */
  interface Visitor {
    /** Returns whether the scan continues. */
    boolean visit(byte[] place, int valueBytes);
  }

  /** Runs the only scan, and returns whether it has reached the end. Blocks on disk I/O. */
  boolean scan(Visitor visitor);

  @Override
  void close();

  /**
   * Opens a scan that avoids blob files.
   *
   * @param gcSafePoint returns the present one of the range's region
   */
  static VersionLengths of(StoreDatabase database, KeyRange range, LongSupplier gcSafePoint) {
    return database.hasVersionsInPlace()
        ? new BlobSkippingScan(database, range, gcSafePoint)
        : of(VersionCursor.uncached(database, range));
  }

  /** Takes over a new cursor, which reads every value. */
  static VersionLengths of(VersionCursor versions) {
    return new VersionLengths() {
      @Override
      public boolean scan(Visitor visitor) {
        versions.start();
        while (versions.isValid() && visitor.visit(versions.place(), versions.valueBytes())) {
          versions.next();
        }
        return !versions.isValid();
      }

      @Override
      public void close() {
        versions.close();
      }
    };
  }
}
