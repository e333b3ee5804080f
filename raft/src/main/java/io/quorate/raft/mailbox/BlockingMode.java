package io.quorate.raft.mailbox;

/** Whether a mailbox's handler may block its thread. */
public enum BlockingMode {
  /** May block on disk I/O or run for a long time. Never runs on a connection's event loop. */
  MAY_BLOCK,
  /** Never blocks and runs only for a short time. */
  NON_BLOCKING,
  /**
   * Like {@link #NON_BLOCKING}. The same holds for the tasks that it passes to
   * {@link LocalRunQueue#takesCallback}.
   */
  NON_BLOCKING_WITH_TASKS
}
