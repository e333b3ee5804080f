package io.quorate.placement.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the cluster's age, recent samples and the expiry of GC barriers during one term of PD's
 * leader. Every new leader starts from the log. So each barrier gets its full time to live again,
 * and the age continues from the last logged sample. Callers pass the time. Not thread-safe.
 */
public final class RetentionTracker {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * Interval between two logged samples without new revisions. The times to live of keys need the
   * cluster's age.
   */
  private static final long IDLE_SAMPLE_MILLIS = 300_000;

  private record Watched(long renewals, long sinceNanos) {}

  /** A change that must be written to PD's log. */
  public sealed interface Due {}

  /** The retention allows a compaction to this revision. */
  public record Compaction(long to) implements Due {}

  /** A sample that would be lost by a change of leader. */
  public record RecordSample(TimeMap.Sample sample) implements Due {}

  /** An expired barrier with its number of renewals at that time. */
  public record Expired(String name, long renewals) implements Due {}

  private final HistoryLimits limits;
  private final long startNanos;
  private final TimeMap.Sample started;
  private final long firstRevision;
  private final Map<String, Watched> watched = new HashMap<>();
  private TimeMap times;
  private long recordedAge;
  private long recordedRevision;
  private long checkedAge;

  /**
   * Starts a term.
   *
   * @param history as in the log
   * @param revision newest revision when this leader starts
   * @param nowNanos monotonic clock
   */
  public RetentionTracker(HistoryLimits limits, History history, long revision, long nowNanos) {
    this.limits = limits;
    this.times = history.times();
    this.started = history.times().last();
    this.firstRevision = revision;
    this.startNanos = nowNanos;
    this.recordedAge = started.age();
    this.recordedRevision = started.revision();
    this.checkedAge = started.age();
  }

  /** Returns the current sample. */
  public TimeMap.Sample now(long revision, long nowNanos, long wallMillis) {
    long age = started.age() + (nowNanos - startNanos) / NANOS_PER_MILLI;
    long drawn = started.drawn() + Math.max(0, revision - firstRevision);
    return new TimeMap.Sample(age, revision, drawn, wallMillis);
  }

  /** Adds a sample if the interval since the last one has passed. */
  public void sample(TimeMap.Sample now) {
    if (now.age() - times.last().age() >= limits.sampleMillis()) {
      times = times.with(now);
    }
  }

  /**
   * Returns the next change for the log. It counts as done and becomes due again after its
   * interval. So a caller that writes one record at a time gets to every change soon.
   */
  public Optional<Due> due(History history, TimeMap.Sample now, long compacted, long nowNanos) {
    if (now.age() - checkedAge >= limits.lookMillis()) {
      checkedAge = now.age();
      long to = limits.retention().compactTo(times, now);
      if (to > compacted) {
        return Optional.of(new Compaction(to));
      }
    }
    TimeMap.Sample last = times.last();
    long interval = last.revision() == recordedRevision ? IDLE_SAMPLE_MILLIS : limits.logMillis();
    if (last.age() - recordedAge >= interval) {
      recordedAge = last.age();
      recordedRevision = last.revision();
      return Optional.of(new RecordSample(last));
    }
    return expired(history, nowNanos).stream().findFirst().map(over -> over);
  }

  /** Returns the barriers that were not renewed within their time to live, except heartbeats. */
  public List<Expired> expired(History history, long nowNanos) {
    watched.keySet().retainAll(history.gcBarriers().keySet());
    List<Expired> over = new ArrayList<>();
    for (GcBarrier gcBarrier : history.gcBarriers().values()) {
      Watched last = watched.get(gcBarrier.name());
      if (last == null || last.renewals() != gcBarrier.renewals()) {
        watched.put(gcBarrier.name(), new Watched(gcBarrier.renewals(), nowNanos));
      } else if (!gcBarrier.isHeartbeat()
          && nowNanos - last.sinceNanos() > gcBarrier.ttlMillis() * NANOS_PER_MILLI) {
        over.add(new Expired(gcBarrier.name(), gcBarrier.renewals()));
      }
    }
    return over;
  }

  /** Returns the milliseconds until the barrier expires if it is not renewed. */
  public long leftMillis(GcBarrier gcBarrier, long nowNanos) {
    Watched last = watched.get(gcBarrier.name());
    return last == null || last.renewals() != gcBarrier.renewals()
        ? gcBarrier.ttlMillis()
        : Math.max(0, gcBarrier.ttlMillis() - (nowNanos - last.sinceNanos()) / NANOS_PER_MILLI);
  }

  /** Returns all samples, including those that are not in the log yet. */
  public TimeMap times() {
    return times;
  }
}
