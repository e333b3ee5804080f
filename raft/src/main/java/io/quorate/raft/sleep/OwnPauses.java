package io.quorate.raft.sleep;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.OptionalLong;

/**
 * Notices from late ticks that this process did not run. Thread-safe. Times are monotonic
 * milliseconds.
 */
public final class OwnPauses {
  private final long tickMillis;
  private final long electionMillis;

  @GuardedBy("this")
  private OptionalLong lastTick = OptionalLong.empty();

  @GuardedBy("this")
  private long steadySince;

  @GuardedBy("this")
  private long longPauses;

  public OwnPauses(long tickMillis, long electionMillis) {
    this.tickMillis = tickMillis;
    this.electionMillis = electionMillis;
  }

  /** Called once in each interval. */
  public synchronized void onTick(long now) {
    if (isLate(now)) {
      steadySince = now;
    }
    if (now - lastTick.orElse(now) >= electionMillis + tickMillis) {
      longPauses++;
    }
    lastTick = OptionalLong.of(now);
  }

  /**
   * Returns whether the process has run for long enough to receive what the others sent during its
   * last pause.
   */
  public synchronized boolean hasRunSteadily(long now) {
    return !isLate(now) && now - steadySince >= electionMillis / 2;
  }

  /** Returns the number of pauses that were long enough for the others to elect new leaders. */
  public synchronized long longPauses() {
    return longPauses;
  }

  @GuardedBy("this")
  private boolean isLate(long now) {
    return lastTick.isEmpty() || now - lastTick.getAsLong() > tickMillis + electionMillis / 4;
  }
}
