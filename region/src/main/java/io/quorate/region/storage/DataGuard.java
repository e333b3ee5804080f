package io.quorate.region.storage;

import java.io.IOException;

/**
 * Orders the threads that write, replace or remove the data of one replica, and lets readers, which
 * take no lock, detect these changes. Thread-safe. The ownership is taken before the GC lock.
 */
final class DataGuard {
  private final ReplicaOwnership replicaOwnership = new ReplicaOwnership();
  private final Object gcLock = new Object();
  private final ApplySequence sequence = new ApplySequence();
  private final ApplySequence removalSequence = new ApplySequence();
  private volatile boolean retired;

  /**
   * Replaces all data. Returns false, without doing so, if the replica no longer owns its range.
   */
  boolean replace(RegionStore.Install install) throws IOException {
    if (!replicaOwnership.acquire()) {
      return false;
    }
    try {
      removalSequence.begin();
      sequence.begin();
      synchronized (gcLock) {
        install.run();
      }
      // Skipped after a failure: the remaining data is no valid state, so all reads must keep
      // failing.
      sequence.end();
      removalSequence.end();
      return true;
    } finally {
      replicaOwnership.release();
    }
  }

  /** Makes all later reads fail their check, because the data is about to be destroyed. */
  void retire() {
    synchronized (gcLock) {
      if (!retired) {
        retired = true;
        removalSequence.begin();
        sequence.begin();
      }
    }
  }

  boolean isRetired() {
    return retired;
  }

  /**
   * Returns the sequence that changes when data is removed: odd during the removal, different after
   * it.
   */
  ApplySequence removalSequence() {
    return removalSequence;
  }

  /**
   * Returns the lock that is held while the GC checkpoint, or the data that it describes, is
   * changed.
   */
  Object gcLock() {
    return gcLock;
  }

  /**
   * Returns the lock that is held while the region is written, also by its left neighbour during a
   * merge.
   */
  ReplicaOwnership ownership() {
    return replicaOwnership;
  }

  /** Returns the sequence that changes with every write. */
  ApplySequence sequence() {
    return sequence;
  }
}
