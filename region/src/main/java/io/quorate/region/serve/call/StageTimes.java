package io.quorate.region.serve.call;

import io.quorate.raft.WriteDelay;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Times of the stages of one request, for the slow log and metrics. Written by the thread that owns
 * the request, and read after its response.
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

  private Map<WriteDelay, Long> endedDelays = Map.of();
  private @Nullable WriteDelay delay;
  private long delayedSince;

  /** @param now nanoseconds, by the region's clock */
  public StageTimes(long now) {
    received = now;
    Arrays.fill(reached, now);
  }

  /** A repeated stage, as of a write that got another revision, counts to its last end. */
  void reach(Stage stage, long now) {
    Arrays.fill(reached, stage.position, STAGES, now);
    setDelay(null, now);
  }

  void setDelay(@Nullable WriteDelay cause, long now) {
    endedDelays = delays(now);
    delay = cause;
    delayedSince = now;
  }

  /** Returns the nanoseconds for which each cause has held the write back. */
  public Map<WriteDelay, Long> delays(long now) {
    if (delay == null) {
      return endedDelays;
    }
    Map<WriteDelay, Long> delays = new EnumMap<>(WriteDelay.class);
    delays.putAll(endedDelays);
    delays.merge(delay, now - delayedSince, Long::sum);
    return Collections.unmodifiableMap(delays);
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
