package io.quorate.raft.segment;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Records of one group for one append. Not thread-safe. */
public final class SegmentBatch {
  private final GroupEntries entries;
  private final boolean truncates;
  private final long firstIndex;

  /** Offsets of the records. */
  private int[] offsets = new int[4];

  private int count;
  private byte[] bytes;
  private int length;

  private SegmentBatch(GroupEntries entries, boolean truncates, long index, int expectedBytes) {
    this.entries = entries;
    this.truncates = truncates;
    this.firstIndex = index;
    this.bytes = new byte[SegmentFormat.RECORD_HEADER + expectedBytes];
  }

  /**
   * Begins a batch of entries.
   *
   * @param firstIndex index of the first entry; the others follow without a gap
   */
  public static SegmentBatch entries(GroupEntries entries, long firstIndex, int expectedBytes) {
    return new SegmentBatch(entries, false, firstIndex, expectedBytes);
  }

  /** Returns a batch that deletes the group's entries after the index. */
  public static SegmentBatch truncation(GroupEntries entries, long lastIndexKept) {
    SegmentBatch batch = new SegmentBatch(entries, true, lastIndexKept, 0);
    batch.add(SegmentFormat.TRUNCATION, lastIndexKept, 0);
    return batch;
  }

  /**
   * Adds the next entry and returns where in {@link #array} its content of this length must be
   * written.
   */
  public int add(int contentLength) {
    return add(SegmentFormat.ENTRY, firstIndex + count, contentLength);
  }

  private int add(byte kind, long index, int contentLength) {
    int needed = Math.addExact(length, SegmentFormat.RECORD_HEADER + contentLength);
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, (int)
          Math.min(Integer.MAX_VALUE - 8, Math.max(needed, 2L * bytes.length)));
    }
    if (count == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * count);
    }
    offsets[count++] = length;
    ByteBuffer.wrap(bytes, length, SegmentFormat.RECORD_HEADER)
        .put(kind)
        .putLong(entries.group())
        .putLong(index)
        .putInt(contentLength);
    length = needed;
    return needed - contentLength;
  }

  /** Returns the internal array. It is valid until the next entry is added. */
  public byte[] array() {
    return bytes;
  }

  public int length() {
    return length;
  }

  /**
   * Enters the records into the group's positions. Called after they are durable, before the next
   * append.
   *
   * @param position of the first record
   */
  void written(long position) {
    if (truncates) {
      entries.truncateAfter(firstIndex);
    } else {
      for (int i = 0; i < count; i++) {
        entries.add(firstIndex + i, position + offsets[i]);
      }
    }
  }
}
