package io.quorate.raft.mailbox;

/** @deprecated use {@link BlockingMode} */
@Deprecated
public enum Pace {
  SLOW(BlockingMode.MAY_BLOCK),
  BRISK(BlockingMode.NON_BLOCKING),
  BRISK_WITH_TASKS(BlockingMode.NON_BLOCKING_WITH_TASKS);

  private final BlockingMode mode;

  Pace(BlockingMode mode) {
    this.mode = mode;
  }

  BlockingMode mode() {
    return mode;
  }
}
