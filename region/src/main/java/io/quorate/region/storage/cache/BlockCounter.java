package io.quorate.region.storage.cache;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.KeyCounter;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.VersionSource;
import java.util.function.LongSupplier;

/**
 * Counts a range of one region with the help of its {@link KeyCounts}: reads only keys outside of
 * known blocks.
 */
public final class BlockCounter implements KeyCounter {
  /** Deleted keys may lie between live ones: so many keys are looked at in one step at most. */
  private static final int MAX_STEP = 2048;

  private final VersionSource versions;
  private final KeyCounts counts;
  private final LongSupplier oldestReadable;
  private final long revision;
  private KeyRange rest;
  private boolean done;
  private long count;

  /**
   * @param revision up to which everything is applied
   * @param oldestReadable returns the oldest revision whose state is complete now
   */
  public BlockCounter(
      VersionSource versions,
      KeyCounts counts,
      LongSupplier oldestReadable,
      KeyRange range,
      long revision) {
    this.versions = versions;
    this.counts = counts;
    this.oldestReadable = oldestReadable;
    this.revision = revision;
    this.rest = range;
    this.done = range.isEmpty();
  }

  /** Keys counted one by one. */
  private record Scanned(Bytes end, long live, int seen) {}

  @Override
  public boolean advance(int keys) {
    int seen = 0;
    while (!done && seen < keys) {
      KeyCounts.Section section = counts.first(rest, revision);
      if (section instanceof KeyCounts.Known known) {
        count += known.keys();
        seen++;
        goOn(known.end());
      } else if (section instanceof KeyCounts.Measurement measurement) {
        seen += measure(measurement);
      } else if (section instanceof KeyCounts.Unknown unknown) {
        seen += scan(unknown.end());
      }
    }
    return done;
  }

  private int measure(KeyCounts.Measurement measurement) {
    Scanned scanned = new Scanned(measurement.range().end(), -1, 0);
    boolean isRight;
    try {
      scanned = scan(measurement.range(), measurement.revision(), counts.blockKeys());
    } finally {
      // At an older revision, keys that were overwritten since may be missing.
      boolean isWhole = oldestReadable.getAsLong() <= measurement.revision();
      isRight =
          counts.end(measurement, scanned.end(), isWhole ? scanned.live() : -1, scanned.seen());
    }
    if (isRight && measurement.revision() <= revision) {
      count += scanned.live();
      goOn(scanned.end());
      return scanned.seen();
    }
    return scanned.seen() + scan(scanned.end());
  }

  private int scan(Bytes end) {
    Scanned scanned = scan(KeyRange.of(rest.start(), end), revision, Integer.MAX_VALUE);
    count += scanned.live();
    goOn(scanned.end());
    return scanned.seen();
  }

  private Scanned scan(KeyRange range, long asOf, int maxLive) {
    int live = 0;
    int seen = 0;
    try (KeyCursor scan = versions.keyCursor(range, asOf, false)) {
      while (scan.next()) {
        seen++;
        live += scan.isLive() ? 1 : 0;
        if (live >= maxLive || seen >= MAX_STEP) {
          return new Scanned(scan.key().next(), live, seen);
        }
      }
    }
    return new Scanned(range.end(), live, seen);
  }

  private void goOn(Bytes from) {
    done = from.isEmpty() || KeyRange.compareEnds(from, rest.end()) >= 0;
    if (!done) {
      rest = KeyRange.of(from, rest.end());
    }
  }

  @Override
  public long count() {
    return count;
  }
}
