package io.quorate.raft.mailbox;

/**
 * Number of threads that all mailboxes of the process share, regardless of the number of groups.
 *
 * @param computeThreads threads for non-blocking stages, 1 or more
 * @param logThreads threads for stages that block on disk I/O, 1 or more; limits how many groups
 *     can share one sync. Has no effect with virtual threads
 * @param virtualLogThreads whether stages that block use virtual threads
 */
public record MailboxConfig(int computeThreads, int logThreads, boolean virtualLogThreads) {
  public MailboxConfig {
    if (computeThreads < 1 || logThreads < 1) {
      throw new IllegalArgumentException(
          "mailbox threads must be positive: compute " + computeThreads + ", log " + logThreads);
    }
  }

  /**
   * Returns the defaults, with slightly more than one compute thread per core. More threads cost
   * wake-ups. With fewer threads, two long apply calls could block all groups.
   */
  public static MailboxConfig defaults() {
    return new MailboxConfig(Math.max(4, Runtime.getRuntime().availableProcessors() + 2), 64, true);
  }

  public MailboxConfig withLogThreads(int threads) {
    return new MailboxConfig(computeThreads, threads, virtualLogThreads);
  }
}
