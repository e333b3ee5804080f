package io.quorate.client.transport;

import java.time.Duration;

/**
 * Decides when to probe a silent connection and when to close it. Pure.
 *
 * <p>Silence is counted in ticks of the connection's own loop instead of elapsed time. A pause of
 * this process, by garbage collection or the scheduler, counts as one tick. So it is not mistaken
 * for silence of the other side.
 *
 * @param tick time between two checks
 * @param probeTicks number of silent ticks before a probe
 * @param closeTicks number of silent ticks before the connection is closed
 */
record SilenceRule(Duration tick, int probeTicks, int closeTicks) {
  private static final long TICK_MILLIS_MAX = 500;
  private static final int TICKS_MIN = 4;

  /** Action at a tick. */
  enum Action {
    NOTHING,
    PROBE,
    CLOSE
  }

  /**
   * Creates a rule from time limits.
   *
   * @param probeAfter silence before a probe
   * @param responseTimeout further silence before the connection is closed
   */
  static SilenceRule of(Duration probeAfter, Duration responseTimeout) {
    long probe = probeAfter.toMillis();
    long response = responseTimeout.toMillis();
    long tick = Math.max(1, Math.min(TICK_MILLIS_MAX, Math.min(probe, response) / TICKS_MIN));
    int probeTicks = (int) ceilDiv(probe, tick);
    return new SilenceRule(
        Duration.ofMillis(tick), probeTicks, probeTicks + (int) ceilDiv(response, tick));
  }

  private static long ceilDiv(long total, long part) {
    return (total + part - 1) / part;
  }

  /** Returns whether this is the first tick at which the probe has no response. */
  boolean isOverdue(int silentTicks) {
    return silentTicks == probeTicks + 1;
  }

  /**
   * Decides the action of one tick.
   *
   * @param silentTicks consecutive ticks without a byte from the other side, including this one
   */
  Action at(int silentTicks) {
    if (silentTicks >= closeTicks) {
      return Action.CLOSE;
    }
    return silentTicks == probeTicks ? Action.PROBE : Action.NOTHING;
  }
}
