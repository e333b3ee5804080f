package io.quorate.raft.storage;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.api.Internal;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.failure.ClosedException;
import io.quorate.failure.DiskFailedException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the disk of a database hangs, and that it works again. One thread checks the
 * operations in progress and never touches the disk. A second one syncs a small write every second,
 * so that the stall of an idle disk is found too, and paces flushes and compactions. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class DiskWatchdogLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskWatchdogLoop.class);

  private static final int CHECKS_PER_TIMEOUT = 10;
  private static final long MAX_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final Duration PROBE_PERIOD = Duration.ofSeconds(1);

  private final RaftDatabase database;
  private final Duration timeout;
  private final long checkNanos;
  private final Consumer<Boolean> listener;
  private final TaskScheduler checks = new TaskScheduler("disk-watchdog");
  private final TaskScheduler probes = new TaskScheduler("disk-probe");
  private final AtomicLong probesBegun = new AtomicLong();
  private final AtomicLong probesFinished = new AtomicLong();
  private final AtomicLong stalls = new AtomicLong();

  private volatile DiskStall stall = DiskStall.NONE;

  private DiskWatchdogLoop(RaftDatabase database, Consumer<Boolean> listener) {
    this.database = database;
    this.timeout = database.config().diskStallTimeout();
    this.checkNanos = Math.min(MAX_CHECK_NANOS, timeout.toNanos() / CHECKS_PER_TIMEOUT);
    this.listener = listener;
  }

  /**
   * Starts the threads. A database must have only one watchdog at a time.
   *
   * @param listener receives true when a stall begins and false when it ends; must not block
   */
  public static DiskWatchdogLoop start(
      RaftDatabase database, MeterRegistry metrics, Consumer<Boolean> listener) {
    DiskWatchdogLoop loop = new DiskWatchdogLoop(database, listener);
    Gauge.builder("quorate.disk.stalled", loop, watchdog -> watchdog.stall.isStalled() ? 1 : 0)
        .description("1 while a write, sync or flush exceeds --disk-stall-timeout")
        .register(metrics);
    FunctionCounter.builder("quorate.disk.stalls", loop.stalls, AtomicLong::get)
        .description("stalls of the disk")
        .register(metrics);
    // Each check counts as one period, however late it runs: a pause of the process is no stall.
    loop.checks
        .task("check for a stalled disk", loop::check)
        .every(Duration.ofNanos(loop.checkNanos));
    loop.probes.task("disk probe", loop::probe).every(PROBE_PERIOD);
    loop.probes.task("pacing of flushes", database::paceBackgroundWrites).every(PROBE_PERIOD);
    return loop;
  }

  private void check() {
    long finished = probesFinished.get();
    boolean overdue = database.operations().advance(checkNanos) > timeout.toNanos();
    DiskStall before = stall;
    stall = before.next(overdue, probesBegun.get(), finished);
    if (stall.isStalled() == before.isStalled()) {
      return;
    }
    // Before the log line: the log may be on the same disk.
    listener.accept(stall.isStalled());
    if (stall.isStalled()) {
      stalls.incrementAndGet();
      LOG.error("disk is stalled: data={} timeout_ms={}", database.directory(), timeout.toMillis());
    } else {
      LOG.warn("disk responds again: data={}", database.directory());
    }
  }

  private void probe() {
    probesBegun.incrementAndGet();
    try {
      database.probe();
      probesFinished.incrementAndGet();
    } catch (DiskFailedException | ClosedException e) {
      // The database has reported a failure to its owner.
      LOG.debug("disk probe failed: cause={}", e.getMessage());
    }
  }

  /** Describes the stall in one line; empty if there is none. */
  public String describe() {
    return stall.isStalled()
        ? "the disk of " + database.directory() + " is stalled: a write, sync or flush exceeded "
            + timeout.toMillis()
            + " ms (--disk-stall-timeout). Check the disk; the process continues when it responds"
        : "";
  }

  @Override
  public void close() {
    // Not interrupted: that would close the file that a probe is syncing.
    checks.stop(Duration.ZERO);
    probes.stop(Duration.ZERO);
  }
}
