package io.quorate.region.engine;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Termination;
import io.quorate.raft.mailbox.MailboxPool;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that all regions of one store share. Their number does not depend on the number of regions.
 * Thread-safe.
 */
final class EngineThreads {
  private static final Logger LOG = LoggerFactory.getLogger(EngineThreads.class);
  private static final long CLOSE_WAIT_SECONDS = 10;
  private static final long IDLE_SECONDS = 10;

  private final MailboxPool regions;
  private final ThreadPoolExecutor readers;
  private final ThreadPoolExecutor scans;
  private final ThreadPoolExecutor merges;
  private final ThreadPoolExecutor watches;
  private final ScheduledExecutorService ticks;
  private final long tickNanos;

  EngineThreads(StoreEngineConfig config, MeterRegistry metrics) {
    // Each mailbox is in this queue at most once, so the number of regions limits its size.
    this.regions = new MailboxPool("region-", config.regionThreads());
    this.readers = new ThreadPoolExecutor(
        config.readerThreads(),
        config.readerThreads(),
        0,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(config.maxQueuedReads()),
        DaemonThreads.numbered("region-reader"));
    this.scans = new ThreadPoolExecutor(
        Math.max(1, config.readerThreads() / 2),
        Math.max(1, config.readerThreads() / 2),
        0,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(config.maxQueuedReads()),
        DaemonThreads.numbered("region-scan"));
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
    this.ticks = Executors.newSingleThreadScheduledExecutor(DaemonThreads.numbered("region-tick"));
    this.tickNanos = config.tick().toNanos();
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

  Executor regions() {
    return regions;
  }

  Executor readers() {
    return readers;
  }

  /**
   * Returns the threads that continue long range reads. There are fewer of them than readers, so that processors remain
   * available for short requests.
   */
  Executor scans() {
    return scans;
  }

  Executor merges() {
    return merges;
  }

  /** Returns the threads that read and encode events for watches. */
  Executor watches() {
    return watches;
  }

  void everyTick(Runnable task) {
    var unused = ticks.scheduleWithFixedDelay(task, tickNanos, tickNanos, TimeUnit.NANOSECONDS);
  }

  /** Runs the task after a delay, see {@code Alarm}. Has no effect after the ticks were stopped. */
  void after(long nanos, Runnable task) {
    try {
      var unused = ticks.schedule(task, nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("wake-up task rejected: store is stopping");
    }
  }

  void stopTicks() {
    stop(ticks);
    stop(merges);
  }

  void close() {
    stop(watches);
    stop(readers);
    stop(scans);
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
