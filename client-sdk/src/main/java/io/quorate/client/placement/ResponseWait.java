package io.quorate.client.placement;

/**
 * Decides when heartbeats have waited too long for a response. Not thread-safe.
 *
 * <p>It counts ticks instead of elapsed time, so that a pause of this process is not mistaken for
 * silence of the other side. After each stream without a response the limit doubles, up to four
 * times its value. Otherwise a slow PD would be flooded with first heartbeats, which list all
 * regions.
 */
final class ResponseWait {
  private static final int FACTOR_MAX = 4;

  private final int ticksMax;
  private int factor = 1;
  private int ticks;
  private boolean waiting;

  /** @param ticksMax number of ticks without a response after which the first stream is closed */
  ResponseWait(int ticksMax) {
    this.ticksMax = ticksMax;
  }

  /** Resets the wait for a new stream, since earlier heartbeats will get no response. */
  void opened() {
    waiting = false;
    ticks = 0;
  }

  void sent() {
    waiting = true;
  }

  void onResponse() {
    waiting = false;
    ticks = 0;
    factor = 1;
  }

  /** Returns for how many ticks the oldest heartbeat has had no response. */
  int ticks() {
    return ticks;
  }

  /** Counts a tick. Returns true once per stream, when it must be closed. */
  boolean isOverAtTick() {
    if (!waiting || ++ticks < ticksMax * factor) {
      return false;
    }
    waiting = false;
    factor = Math.min(FACTOR_MAX, factor * 2);
    return true;
  }
}
