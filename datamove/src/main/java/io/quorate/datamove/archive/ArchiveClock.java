package io.quorate.datamove.archive;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides whether the time at which a revision is archived is also the time at which the cluster
 * had it. That is not so while the archive catches up. Thread-safe. The clock is a parameter.
 */
final class ArchiveClock {
  /** Lag up to which the archive counts as current. */
  private static final long LAG_NANOS = Duration.ofSeconds(4).toNanos();

  private record Sample(long revision, long nanos) {}

  /** The samples of the last seconds, oldest first. */
  @GuardedBy("this")
  private final Deque<Sample> recent = new ArrayDeque<>();

  /** Revision that a current archive has reached. */
  @GuardedBy("this")
  private long due = Long.MAX_VALUE;

  /** Records the newest revision of the cluster, which was requested at a time. */
  synchronized void sample(long revision, long nanos) {
    expire(nanos);
    if (recent.isEmpty()) {
      // It is unknown when the revisions since the last sample were written.
      due = revision;
    }
    recent.add(new Sample(revision, nanos));
  }

  /** Returns whether a revision was the newest one a few seconds ago, or is later. */
  synchronized boolean isCurrent(long revision, long nanos) {
    expire(nanos);
    return !recent.isEmpty() && revision >= due;
  }

  @GuardedBy("this")
  private void expire(long nanos) {
    while (!recent.isEmpty() && nanos - recent.element().nanos() > LAG_NANOS) {
      due = recent.remove().revision();
    }
  }
}
