package io.quorate.raft.storage;

import io.quorate.api.Internal;

/**
 * The records of one state machine in a write that several groups share. The same thread calls
 * {@link #tryBegin} and {@link #end}. A write that has not begun may be dropped.
 *
 * @hidden
 */
@Internal
public interface SharedWrite {
  /** Returns the effects of the entries together with the applied index. */
  WriteBatchEncoder records();

  /** Returns the heap that waits for the write. */
  default int bytes() {
    return records().length();
  }

  /**
   * Called before the write. Returns false to stay out of it. Must not block: other groups have
   * already begun.
   */
  boolean tryBegin();

  /**
   * Called after the write, if it has begun. Must not wait for another group.
   *
   * @param written false if the database has failed
   */
  void end(boolean written);
}
