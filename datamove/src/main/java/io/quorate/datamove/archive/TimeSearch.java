package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the revision that a cluster had at a time, from the records of an archive in their order.
 * Not thread-safe.
 *
 * <p>A running archive writes a checkpoint with the time about once a second. Changes between two
 * such checkpoints that are further apart were made at an unknown time between them.
 */
final class TimeSearch {
  /** Greatest uncertainty that is accepted. */
  static final Duration PRECISION = Duration.ofSeconds(5);

  private final Instant time;
  private @Nullable KeyValue before;
  private @Nullable KeyValue after;

  /** Whether there are changes between {@link #before} and {@link #after}, or may be. */
  private boolean changed;

  TimeSearch(Instant time) {
    this.time = time;
  }

  /** Returns whether a record is a checkpoint from before the time. */
  boolean isBefore(KeyValue record) {
    return ArchiveRecord.isCheckpoint(record)
        && ArchiveRecord.millis(record) <= time.toEpochMilli();
  }

  /** Reads the next record. */
  void add(KeyValue record) {
    if (isBefore(record)) {
      before = record;
      after = null;
      changed = false;
    } else if (after == null && ArchiveRecord.isChange(record)) {
      changed = true;
    } else if (after == null
        && ArchiveRecord.isCheckpoint(record)
        && ArchiveRecord.millis(record) != ArchiveRecord.UNKNOWN_TIME) {
      after = record;
    }
  }

  /** Records that revisions are missing before the next record. */
  void addGap() {
    changed |= after == null;
  }

  /** Returns whether a checkpoint from after the time was read. */
  boolean isDone() {
    return after != null;
  }

  /** Returns the revision. Throws {@link BackupException} if the records do not determine it. */
  long revision() {
    KeyValue last = before;
    KeyValue next = after;
    if (last == null) {
      throw new BackupException("the archive starts after " + time);
    }
    if (next == null) {
      if (timeOf(last).equals(time)) {
        return last.modRevision();
      }
      throw new BackupException("the archive ends at " + timeOf(last) + ", before " + time
          + ": leave out --to-time to restore its last revision");
    }
    if (changed && Duration.between(timeOf(last), timeOf(next)).compareTo(PRECISION) > 0) {
      throw new BackupException(
          "the archive was not running or was behind from " + timeOf(last) + " to " + timeOf(next)
              + ", so the revision at " + time + " is unknown: choose --to-revision between "
              + last.modRevision() + " and " + next.modRevision());
    }
    return last.modRevision();
  }

  /**
   * Returns the highest revision that the cluster may have had. It exceeds {@link #revision} if
   * only other namespaces changed while the archive was not running.
   */
  long latestRevision() {
    KeyValue last = Objects.requireNonNull(before);
    KeyValue next = after;
    return next != null
            && timeOf(last).isBefore(time)
            && Duration.between(timeOf(last), timeOf(next)).compareTo(PRECISION) > 0
        ? next.modRevision()
        : last.modRevision();
  }

  private static Instant timeOf(KeyValue checkpoint) {
    return Instant.ofEpochMilli(ArchiveRecord.millis(checkpoint));
  }
}
