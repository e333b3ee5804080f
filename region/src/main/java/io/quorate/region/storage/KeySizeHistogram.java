package io.quorate.region.storage;

import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Distribution of a region's data over its keys. Immutable.
 *
 * @param versions number of scanned versions
 * @param storedBytes total size of these versions
 * @param bytes size of live data: the newest version of each key that exists. A histogram
 *     {@linkplain Builder#withHistory with history} counts all versions, here and in its marks
 * @param keys number of live keys
 * @param marks keys at roughly equal distances in bytes, ascending; never the first key
 * @param whole whether all data was scanned
 */
public record KeySizeHistogram(
    long versions, long storedBytes, long bytes, long keys, List<Mark> marks, boolean whole) {
  /** Maximum number of marks. A split key is accurate to about a thousandth of the region. */
  public static final int MAX_MARKS = 2048;

  /** Size of the marks' keys from which there are fewer marks. */
  private static final int MAX_MARK_BYTES = 512 << 10;

  /** So many marks are needed to find the middle, however long their keys are. */
  private static final int MIN_MARKS = 4;

  /**
   * A key with the amount of data before it.
   *
   * @param key all its versions are after the mark
   * @param bytes size of the live data before it
   * @param keys number of live keys before it
   */
  public record Mark(Bytes key, long bytes, long keys) {}

  public KeySizeHistogram {
    marks = List.copyOf(marks);
  }

  /**
   * Builds a histogram from the versions in key order. Removes marks when there are too many. Not
   * thread-safe.
   */
  public static final class Builder {
    private final List<Mark> marks = new ArrayList<>();
    private long markBytes;
    private long versions;
    private long storedBytes;
    private long bytes;
    /** Whether the next version is the newest one of a key that exists. */
    private boolean isLive;

    private long keys;
    private long distance = 1;
    private long next = 1;
    private boolean withHistory;

    /** Returns a builder that weighs each key by all its versions. */
    public static Builder withHistory() {
      Builder builder = new Builder();
      builder.withHistory = true;
      return builder;
    }

    /** Starts a key. The following versions belong to it. */
    public void key(Supplier<Bytes> key, boolean live) {
      if (bytes >= next) {
        Mark mark = new Mark(key.get(), bytes, keys);
        marks.add(mark);
        markBytes += mark.key().length();
        if (marks.size() >= MAX_MARKS || (markBytes > MAX_MARK_BYTES && marks.size() > MIN_MARKS)) {
          thin();
        }
        next = bytes + distance;
      }
      isLive = live;
      if (live) {
        keys++;
      }
    }

    private void thin() {
      distance = Math.max(2 * distance, 2 * bytes / marks.size());
      List<Mark> kept = new ArrayList<>(MAX_MARKS / 2);
      long from = distance;
      for (Mark mark : marks) {
        if (mark.bytes() >= from) {
          kept.add(mark);
          from = mark.bytes() + distance;
        }
      }
      marks.clear();
      marks.addAll(kept);
      markBytes = kept.stream().mapToLong(mark -> mark.key().length()).sum();
    }

    public void version(long size) {
      versions++;
      storedBytes += size;
      if (isLive || withHistory) {
        bytes += size;
        isLive = false;
      }
    }

    public KeySizeHistogram build(boolean whole) {
      return new KeySizeHistogram(versions, storedBytes, bytes, keys, marks, whole);
    }
  }
}
