package io.quorate.raft.storage;

/**
 * Whether a disk is stalled. Immutable and pure.
 *
 * <p>A stall begins when an operation exceeds the timeout. It ends when a probe that began after
 * the last such operation has finished in time. So a disk on which every operation is too slow
 * stays stalled between them.
 *
 * @param awaitedProbe number of the probe that ends the stall; 0 if there is no stall
 */
record DiskStall(long awaitedProbe) {
  static final DiskStall NONE = new DiskStall(0);

  boolean isStalled() {
    return awaitedProbe > 0;
  }

  /**
   * Returns the next state.
   *
   * @param overdue whether an operation in progress has exceeded the timeout
   * @param probesBegun probes are numbered from 1 and do not overlap
   */
  DiskStall next(boolean overdue, long probesBegun, long probesFinished) {
    if (overdue) {
      return new DiskStall(probesBegun + 1);
    }
    return probesFinished >= awaitedProbe ? NONE : this;
  }
}
