package io.quorate.region.order;

/**
 * Decides whether queued writes are proposed at once or wait for more, so that they share one log
 * entry. Owned by one region's write loop. Pure: its input is counts and a monotonic clock.
 *
 * <p>An entry costs the replicas, the oracle and the disks about the same, whatever its size.
 * Closed-loop clients send their next write as soon as they receive a response. If queued writes
 * are always proposed at once, these clients split into two halves: one receives its responses
 * while the other's entry is in progress, and every client waits for two entries. A short delay for
 * the other half saves every second entry. Databases call this a group commit delay, disk
 * schedulers call it anticipation.
 *
 * <p>The policy checks afterwards whether a delay was useful. If all clients were in the entry, few
 * writes arrive while it is in progress. If more than half as many arrive as the entry contained,
 * for example from distant clients, the next entries are proposed without a delay. Their number
 * doubles with each useless delay. Clients with a steady rate of their own stay just below this
 * threshold: their writes wait for at most the duration of an entry.
 */
public final class GroupCommitPolicy {
  /**
   * Minimum number of concurrent writers for a delay. With fewer writers, small parallel entries
   * have a lower latency.
   */
  static final int MANY = 16;

  /**
   * Maximum number of entries without a delay after useless delays. The number starts at 1 and
   * doubles each time.
   */
  static final int MAX_BACKOFF = 128;

  private final long longest;
  /** Queued writes at which the delay ends early; 0 disables the delay. */
  private int enough;

  private long until;
  private boolean waited;
  private int backoff;
  private int nextBackoff = 1;

  /**
   * Creates a policy that delays no write before the first entry has completed.
   *
   * @param longest maximum delay in nanoseconds; 0 disables delays
   */
  public GroupCommitPolicy(long longest) {
    this.longest = longest;
  }

  /**
   * Records that an entry has completed. Its clients may send their next writes now.
   *
   * @param carried number of commands in the entry
   * @param waiting number of commands that were queued meanwhile
   * @param took duration of the entry in nanoseconds; no delay is longer, since the next entry
   *     would be complete by then
   * @param now time on the clock that {@link #waits} uses
   */
  public void onCompleted(int carried, int waiting, long took, long now) {
    if (waited) {
      evaluateDelay(carried, waiting);
    }
    if (backoff > 0) {
      backoff--;
      enough = 0;
    } else {
      int all = carried + waiting;
      // Do not wait for the last tenth: these clients may not send another write.
      enough = all < MANY ? 0 : all - all / 10;
      until = now + Math.min(longest, took);
    }
  }

  private void evaluateDelay(int carried, int waiting) {
    waited = false;
    if (waiting > carried / 2) {
      backoff = nextBackoff;
      nextBackoff = Math.min(2 * nextBackoff, MAX_BACKOFF);
    } else {
      nextBackoff = 1;
    }
  }

  /** Returns whether the queued commands wait for more. If not, the caller proposes them now. */
  public boolean waits(int waiting, long now) {
    if (waiting < enough && now - until < 0) {
      waited = true;
      return true;
    }
    enough = 0;
    return false;
  }

  /** Returns the time at which the delay ends. */
  public long until() {
    return until;
  }
}
