package io.quorate.raft.segment;

import io.quorate.failure.CorruptDataException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * Reads the segments at start and finds the end of the log. Blocks on disk I/O. Not thread-safe.
 *
 * <p>The last block may be incomplete after a crash; it was not acknowledged. A block is written
 * only after the one before it was synced. So an unreadable block that is followed by a valid one
 * was acknowledged, and its loss is an error. The owner keeps the position of the last synced block
 * to find the loss of the last one, too.
 */
final class SegmentRecovery {
  private static final int WINDOW = 256 << 10;

  /** Position before the first block. */
  static final long NONE = 0;

  private final LongUnaryOperator logStart;
  private final Map<Long, Long> starts = new HashMap<>();
  private final Map<Long, GroupEntries> groups = new HashMap<>();
  private final Map<Long, Long> lowest = new HashMap<>();
  private boolean emptySegment;
  private long last = NONE;
  private long end = NONE;

  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowStart;

  /**
   * Creates a reader for one start.
   *
   * @param logStart returns for a group the position at which its present log begins;
   *     {@code Long.MAX_VALUE} if it has none
   */
  SegmentRecovery(LongUnaryOperator logStart) {
    this.logStart = logStart;
  }

  /**
   * Reads all segments.
   *
   * @param files in the order of their numbers
   * @param synced position of the last block that is known to be synced
   * @throws SegmentedLog.LossException if synced blocks are missing
   */
  void read(Collection<SegmentFile> files, long synced) throws IOException {
    for (SegmentFile file : files) {
      read(file);
    }
    if (last < synced) {
      throw new SegmentedLog.LossException(last, synced);
    }
  }

  private void read(SegmentFile file) throws IOException {
    window = ByteBuffer.allocate(0);
    long offset = 0;
    int length = validBlock(file, offset);
    while (length >= 0) {
      ByteBuffer block =
          window.slice((int) (offset - windowStart), SegmentFormat.BLOCK_HEADER + length);
      SegmentFormat.Header header = SegmentFormat.header(block);
      // The block before that of the oldest segment is gone. Only the newest segment may be empty.
      if ((last != NONE && header.previous() != last) || emptySegment) {
        throw new SegmentedLog.LossException(last, header.position());
      }
      SegmentFormat.visit(block, header, this::record);
      last = header.position();
      offset += header.blockBytes();
      end = SegmentPosition.of(file.number(), offset);
      length = validBlock(file, offset);
    }
    emptySegment = offset == 0;
    for (long later = offset + SegmentFormat.ALIGNMENT;
        later < file.size();
        later += SegmentFormat.ALIGNMENT) {
      if (validBlock(file, later) >= 0) {
        throw new SegmentedLog.LossException(last, SegmentPosition.of(file.number(), later));
      }
    }
  }

  /**
   * Returns the length of the records of the block at the offset, which is then in the window; -1
   * if there is none.
   */
  private int validBlock(SegmentFile file, long offset) throws IOException {
    if (!load(file, offset, SegmentFormat.BLOCK_HEADER)) {
      return -1;
    }
    long position = SegmentPosition.of(file.number(), offset);
    int length = SegmentFormat.lengthAt(
        window.slice((int) (offset - windowStart), SegmentFormat.BLOCK_HEADER), position);
    if (length < 0 || !load(file, offset, SegmentFormat.BLOCK_HEADER + (long) length)) {
      return -1;
    }
    ByteBuffer block =
        window.slice((int) (offset - windowStart), SegmentFormat.BLOCK_HEADER + length);
    return SegmentFormat.isWhole(block, length) ? length : -1;
  }

  /** Loads a part of the file into the window. Returns false if the file ends before. */
  private boolean load(SegmentFile file, long offset, long length) throws IOException {
    if (offset + length > file.size() || length > Integer.MAX_VALUE) {
      return false;
    }
    if (offset < windowStart || offset + length > windowStart + window.limit()) {
      int wanted = (int) Math.min(file.size() - offset, Math.max(length, WINDOW));
      if (window.capacity() < wanted) {
        window = ByteBuffer.allocate(wanted);
      }
      window.clear().limit(wanted);
      file.read(window, offset);
      window.flip();
      windowStart = offset;
    }
    return offset + length <= windowStart + window.limit();
  }

  private void record(byte kind, long group, long index, long position) {
    if (position < starts.computeIfAbsent(group, logStart::applyAsLong)) {
      return;
    }
    GroupEntries entries = groups.computeIfAbsent(group, GroupEntries::new);
    switch (kind) {
      case SegmentFormat.ENTRY -> {
        entries.add(index, position);
        lowest.merge(group, index, Math::min);
      }
      case SegmentFormat.TRUNCATION -> {
        entries.truncateAfter(index);
        lowest.merge(group, index + 1, Math::min);
      }
      default ->
        throw new CorruptDataException("the Raft log contains a record of kind " + kind
            + ", which this version does not support: run the newer version that wrote it");
    }
  }

  Map<Long, GroupEntries> groups() {
    return groups;
  }

  /**
   * Returns for each group the lowest index that the segments say something about. Entries from
   * there on that are stored elsewhere are older.
   */
  Map<Long, Long> lowest() {
    return lowest;
  }

  /** Returns the position of the last block, or {@link #NONE}. */
  long last() {
    return last;
  }

  /** Returns the position after the last block, or {@link #NONE}. */
  long end() {
    return end;
  }
}
