package io.quorate.region.serve.call;

import java.util.Arrays;

/**
 * Times of the stages of one request, for the slow log. Written by the thread that owns the
 * request, and read after its response.
 */
public final class StageTimes {
  /** Ends of stages, in their order; a request passes some of them. */
  public enum Stage {
    /** It waited for the region's thread. */
    MAILBOX(0),
    /** A write waited for its turn. */
    QUEUE(1),
    /** A write waited for its revision. */
    REVISION(2),
    /** A read waited until the leadership, and the revision if it needs one, were confirmed. */
    CONFIRMATION(3);

    private final int position;

    Stage(int position) {
      this.position = position;
    }
  }

  private static final int STAGES = Stage.values().length;

  private final long received;
  private final long[] reached = new long[STAGES];

  /** @param now nanoseconds, by the region's clock */
  public StageTimes(long now) {
    received = now;
    Arrays.fill(reached, now);
  }

  /** A repeated stage, as of a write that got another revision, counts to its last end. */
  void reach(Stage stage, long now) {
    Arrays.fill(reached, stage.position, STAGES, now);
  }

  /** Nanoseconds spent in the stage; 0 if the request did not pass it. */
  public long nanos(Stage stage) {
    return reached[stage.position] - (stage.position == 0 ? received : reached[stage.position - 1]);
  }

  public long totalNanos(long now) {
    return now - received;
  }

  /**
   * Nanoseconds after the last stage: a write is replicated and applied then, a read waits for
   * writes and reads.
   */
  public long lastNanos(long now) {
    return now - reached[STAGES - 1];
  }
}
