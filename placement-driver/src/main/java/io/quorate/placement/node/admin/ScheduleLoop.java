package io.quorate.placement.node.admin;

import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.Termination;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Setting;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the scheduling rounds with a pause between them. The pause grows while there is nothing to do, as in TiKV's PD
 * (scheduler.GetInterval). Uses one thread.
 */
public final class ScheduleLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduleLoop.class);
  private static final double GROWTH = 1.3;
  private static final long STOP_MILLIS = 2_000;

  private final ScheduleHost host;
  private final long shortestMillis;
  private final long longestMillis;
  private final ScheduledExecutorService thread;
  private final RepeatedFailureLog failures =
      new RepeatedFailureLog("scheduling round failed, retrying in the next round", LOG::error);
  private long pauseMillis;

  public ScheduleLoop(long memberId, ScheduleHost host, ScheduleConfig scheduleConfig) {
    this.host = host;
    shortestMillis = scheduleConfig.time(Setting.PATROL_REGION_INTERVAL).toMillis();
    longestMillis = Math.max(
        shortestMillis, scheduleConfig.time(Setting.MAX_SCHEDULE_INTERVAL).toMillis());
    pauseMillis = shortestMillis;
    thread = Executors.newSingleThreadScheduledExecutor(
        DaemonThreads.named("pd-" + memberId + "-schedule"));
  }

  public void start() {
    next();
  }

  private void next() {
    try {
      var unused = thread.schedule(this::round, pauseMillis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("scheduling task rejected: PD is stopping");
    }
  }

  private void round() {
    boolean work = false;
    try {
      work = host.round();
    } catch (RuntimeException e) {
      // The top of the thread: one bad round must not end all later ones.
      failures.failed(e);
    }
    pauseMillis =
        work ? shortestMillis : Math.min(longestMillis, (long) Math.ceil(pauseMillis * GROWTH));
    next();
  }

  @Override
  public void close() {
    if (!Termination.interrupt(thread, Duration.ofMillis(STOP_MILLIS))) {
      LOG.warn("scheduling round is still running: elapsed_ms={}", STOP_MILLIS);
    }
  }
}
