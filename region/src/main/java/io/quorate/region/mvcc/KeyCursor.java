package io.quorate.region.mvcc;

import io.quorate.model.Bytes;

/**
 * Iterates over keys in ascending or descending order, each with its newest version at or below a
 * revision. Not thread-safe. Must be closed.
 */
public interface KeyCursor extends AutoCloseable {
  /**
   * Moves to the next key. Returns false at the end; no method but {@link #close} may be called
   * after that.
   */
  boolean next();

  /** Returns the current key. */
  Bytes key();

  /** Returns whether the current version is no tombstone. Cheaper than {@link #version()}. */
  boolean isLive();

  /** Returns the current version. Its value is set only if the scan was opened with values. */
  Version version();

  @Override
  void close();
}
