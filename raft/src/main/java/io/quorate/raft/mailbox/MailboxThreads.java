package io.quorate.raft.mailbox;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that all mailboxes of the process share. They are static because jraft creates its
 * stages without a reference to the host. They are daemon threads that stop when idle, and are
 * never shut down.
 */
public final class MailboxThreads {
  private static final Logger LOG = LoggerFactory.getLogger(MailboxThreads.class);
  private static final Object GATE = new Object();
  private static @Nullable MailboxConfig chosen;
  private static @Nullable MailboxThreads shared;

  private final Executor compute;
  private final Executor logging;

  MailboxThreads(MailboxConfig config) {
    this.compute = new MailboxPool("raft-compute-", config.computeThreads());
    this.logging = config.virtualLogThreads()
        ? Executors.newVirtualThreadPerTaskExecutor()
        : MailboxPool.forkJoin("raft-log-", config.logThreads());
  }

  /** Returns the process's threads and starts them with the configured sizes if necessary. */
  public static MailboxThreads shared() {
    synchronized (GATE) {
      if (shared == null) {
        shared = new MailboxThreads(chosen == null ? MailboxConfig.defaults() : chosen);
      }
      return shared;
    }
  }

  /** Sets the number of threads. Has no effect after the first group of the process has started. */
  public static void configure(MailboxConfig config) {
    synchronized (GATE) {
      if (shared != null && !config.equals(chosen)) {
        LOG.info("mailbox threads already started, configuration ignored: config={}", config);
        return;
      }
      chosen = config;
    }
  }

  /** Returns the executor for handlers that wait only for short locks. */
  public Executor compute() {
    return compute;
  }

  /** Returns the executor for handlers that block on disk I/O. */
  public Executor log() {
    return logging;
  }
}
