package io.quorate.region.engine;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.concurrent.Termination;
import io.quorate.raft.mailbox.MailboxPool;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that all regions of one store share. Their number does not depend on the number of
 * regions. Thread-safe.
 */
final class EngineThreads {
  private static final long CLOSE_WAIT_SECONDS = 10;
  private static final long IDLE_SECONDS = 10;

  private final MailboxPool regions;
  private final ThreadPoolExecutor readers;
  private final ThreadPoolExecutor scans;
  private final ThreadPoolExecutor checks;
  private final ThreadPoolExecutor merges;
  private final ThreadPoolExecutor watches;
  private final TaskScheduler ticks;
  private final Duration tick;

  EngineThreads(StoreEngineConfig config, MeterRegistry metrics) {
    // Each mailbox is in this queue at most once, so the number of regions limits its size.
    this.regions = new MailboxPool("region-", config.regionThreads());
    int fewer = Math.max(1, config.readerThreads() / 2);
    this.readers = readPool("region-reader", config.readerThreads(), config);
    this.scans = readPool("region-scan", fewer, config);
    this.checks = readPool("region-check", fewer, config);
    // The submitters limit the number of tasks.
    this.merges = new ThreadPoolExecutor(
        1,
        1,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        DaemonThreads.numbered("region-merge"));
    merges.allowCoreThreadTimeOut(true);
    // Each connection is in this queue at most once.
    this.watches = new ThreadPoolExecutor(
        config.watch().threads(),
        config.watch().threads(),
        0,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        DaemonThreads.numbered("region-watch"));
    this.ticks = new TaskScheduler("region-tick-1");
    this.tick = config.tick();
    Gauge.builder(
            "quorate.region.reads.queued", readers, pool -> pool.getQueue().size())
        .description("Large reads queued for a reader thread")
        .register(metrics);
    Gauge.builder("quorate.region.scans.queued", scans, pool -> pool.getQueue().size())
        .description("Long reads waiting for their next slice")
        .register(metrics);
    Gauge.builder("quorate.region.mailboxes.queued", regions, MailboxPool::waiting)
        .description("Regions with tasks queued for a thread")
        .register(metrics);
  }

  private static ThreadPoolExecutor readPool(String name, int threads, StoreEngineConfig config) {
    return new ThreadPoolExecutor(
        threads,
        threads,
        0,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(config.maxQueuedReads()),
        DaemonThreads.numbered(name));
  }

  Executor regions() {
    return regions;
  }

  Executor readers() {
    return readers;
  }

  /**
   * Returns the threads that continue long range reads. There are fewer of them than readers, so
   * that processors remain available for short requests.
   */
  Executor scans() {
    return scans;
  }

  /**
   * Returns the threads that compute checksums. A task can take minutes, so no read shares them.
   */
  Executor checks() {
    return checks;
  }

  Executor merges() {
    return merges;
  }

  /** Returns the threads that read and encode events for watches. */
  Executor watches() {
    return watches;
  }

  void everyTick(Runnable task) {
    ticks.task("tick of the regions", task::run).every(tick);
  }

  /** Runs the task after a delay, see {@code Alarm}. Has no effect after the ticks were stopped. */
  void after(long nanos, Runnable task) {
    ticks.after(Duration.ofNanos(nanos), task);
  }

  void stopTicks() {
    ticks.close();
    stop(merges);
  }

  void close() {
    stop(watches);
    stop(readers);
    stop(scans);
    stop(checks);
    try {
      ended(regions.close(Duration.ofSeconds(CLOSE_WAIT_SECONDS)), regions);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void ended(boolean inTime, Executor pool) {
    if (!inTime) {
      throw new IllegalStateException("region threads did not stop in time: " + pool);
    }
  }

  private static void stop(ExecutorService pool) {
    ended(Termination.drain(pool, Duration.ofSeconds(CLOSE_WAIT_SECONDS)), pool);
  }
}
