package io.quorate.raft.host;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The host's threads for blocking work: elections and the {@link HostLoops} wait for the disk, and
 * snapshots for the network.
 */
final class HostThreads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostThreads.class);
  private static final long IDLE_SECONDS = 10;
  private static final long CLOSE_SECONDS = 10;

  private final ExecutorService elections;
  private final ExecutorService installs;
  private final ExecutorService senders;
  private final ExecutorService append;
  private final ExecutorService apply;

  HostThreads(RaftConfig config) {
    this.elections = pool("raft-election-s" + config.storeId() + "-", config.electionThreads());
    this.installs = pool("raft-install-s" + config.storeId() + "-", config.installThreads());
    this.senders =
        pool("raft-snapshot-s" + config.storeId() + "-", config.snapshots().maxSending());
    this.append = pool("raft-append-s" + config.storeId() + "-", config.loops().threads());
    this.apply = pool("raft-apply-s" + config.storeId() + "-", config.loops().threads());
  }

  ExecutorService append() {
    return append;
  }

  ExecutorService apply() {
    return apply;
  }

  /** Threads for sending snapshots, which wait for the disk and the receiver. */
  ExecutorService senders() {
    return senders;
  }

  ExecutorService elections() {
    return elections;
  }

  ExecutorService installs() {
    return installs;
  }

  /** Creates a pool in FIFO order. Its threads start on demand and stop when idle. */
  private static ExecutorService pool(String name, int threads) {
    return new ForkJoinPool(
        threads,
        pool -> {
          ForkJoinWorkerThread thread =
              ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
          thread.setName(name + thread.getPoolIndex());
          return thread;
        },
        (thread, failure) -> LOG.error("raft thread task failed: thread={}", thread, failure),
        true,
        threads,
        threads,
        1,
        null,
        IDLE_SECONDS,
        TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    List<ExecutorService> pools = List.of(elections, installs, senders, append, apply);
    pools.forEach(ExecutorService::shutdownNow);
    try {
      for (ExecutorService pool : pools) {
        if (!pool.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
          LOG.warn("raft threads are still running: elapsed_s={}", CLOSE_SECONDS);
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
