package io.quorate.placement.node.admin;

import io.quorate.concurrent.TaskScheduler;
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
  private final TaskScheduler thread;
  private final TaskScheduler.Task rounds;
  private long pauseMillis;

  public ScheduleLoop(long memberId, ScheduleHost host) {
    this.host = host;
    pauseMillis = millis(Setting.PATROL_REGION_INTERVAL);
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

  private long millis(Setting setting) {
    return host.scheduleConfig().time(setting).toMillis();
  }

  private void round() {
    long shortestMillis = millis(Setting.PATROL_REGION_INTERVAL);
    long longestMillis = Math.max(shortestMillis, millis(Setting.MAX_SCHEDULE_INTERVAL));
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
