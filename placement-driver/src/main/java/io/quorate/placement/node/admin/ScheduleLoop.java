package io.quorate.placement.node.admin;

import io.quorate.concurrent.TaskScheduler;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Setting;
import java.time.Duration;

/**
 * Runs the scheduling rounds with a pause between them. The pause grows while there is nothing to
 * do, as in TiKV's PD (scheduler.GetInterval). Uses one thread.
 */
public final class ScheduleLoop implements AutoCloseable {
  private static final double GROWTH = 1.3;
  private static final long STOP_MILLIS = 2_000;

  private final ScheduleHost host;
  private final long shortestMillis;
  private final long longestMillis;
  private final TaskScheduler thread;
  private final TaskScheduler.Task rounds;
  private long pauseMillis;

  public ScheduleLoop(long memberId, ScheduleHost host, ScheduleConfig scheduleConfig) {
    this.host = host;
    shortestMillis = scheduleConfig.time(Setting.PATROL_REGION_INTERVAL).toMillis();
    longestMillis = Math.max(
        shortestMillis, scheduleConfig.time(Setting.MAX_SCHEDULE_INTERVAL).toMillis());
    pauseMillis = shortestMillis;
    thread = new TaskScheduler("pd-" + memberId + "-schedule");
    rounds = thread.task("scheduling round", this::round);
  }

  public void start() {
    rounds.every(() -> Duration.ofMillis(pauseMillis));
  }

  /** Runs a round now. */
  public void wake() {
    rounds.wake();
  }

  private void round() {
    // Set first, so that the pause also grows after a round that fails.
    pauseMillis = Math.min(longestMillis, (long) Math.ceil(pauseMillis * GROWTH));
    if (host.round()) {
      pauseMillis = shortestMillis;
    }
  }

  @Override
  public void close() {
    thread.interrupt(Duration.ofMillis(STOP_MILLIS));
  }
}
