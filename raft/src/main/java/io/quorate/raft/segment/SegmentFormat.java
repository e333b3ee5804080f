package io.quorate.raft.segment;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Format of a segment: consecutive blocks, each written and synced at once, with the records of any
 * groups.
 *
 * <p>Format of a block: magic number with the format (4 bytes), CRC-32C of the rest (4), its own
 * position (8), position of the block before (8), length of the records (4), records, zeros up to a
 * multiple of 8. The own position distinguishes the block from those that the file held before it
 * was reused.
 *
 * <p>Format of a record: kind (1), group (8), index (8), length of the content (4), content.
 */
final class SegmentFormat {
  static final int BLOCK_HEADER = 28;
  static final int RECORD_HEADER = 21;

  /** The content is a log entry. */
  static final byte ENTRY = 1;

  /** The group's entries after the index are deleted. No content. */
  static final byte TRUNCATION = 2;

  static final int ALIGNMENT = 8;
  private static final int MAGIC = 0x51_53_47_01;
  private static final int CHECKED_FROM = 8;

  private SegmentFormat() {}

  /** Receives the records of a block. */
  interface Visitor {
    /** Called for each record with its position. */
    void record(byte kind, long group, long index, long position);
  }

  /** The header of a valid block. */
  record Header(long position, long previous, int length) {
    /** Returns the size of the block in the file. */
    int blockBytes() {
      return SegmentFormat.blockBytes(length);
    }
  }

  /** Returns the size of a block with records of this length. */
  static int blockBytes(int length) {
    return (Math.addExact(BLOCK_HEADER, length) + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
  }

  /**
   * Completes a block whose records are already in place.
   *
   * @param block from the beginning of the block to its end
   */
  static void seal(ByteBuffer block, long position, long previous, int length) {
    block.putInt(0, MAGIC).putLong(8, position).putLong(16, previous).putInt(24, length);
    block.putInt(4, crc(block, BLOCK_HEADER + length));
  }

  /**
   * Returns the length of the records if the bytes can be the header of the block at the position;
   * -1 otherwise.
   *
   * @param header at least {@link #BLOCK_HEADER} bytes
   */
  static int lengthAt(ByteBuffer header, long position) {
    return header.getInt(0) == MAGIC && header.getLong(8) == position ? header.getInt(24) : -1;
  }

  /** Returns whether the checksum of a complete block is correct. */
  static boolean isWhole(ByteBuffer block, int length) {
    return block.getInt(4) == crc(block, BLOCK_HEADER + length);
  }

  static Header header(ByteBuffer block) {
    return new Header(block.getLong(8), block.getLong(16), block.getInt(24));
  }

  static void visit(ByteBuffer block, Header header, Visitor visitor) {
    int at = BLOCK_HEADER;
    int end = BLOCK_HEADER + header.length();
    while (at < end) {
      visitor.record(
          block.get(at), block.getLong(at + 1), block.getLong(at + 9), header.position() + at);
      at += RECORD_HEADER + block.getInt(at + 17);
    }
  }

  private static int crc(ByteBuffer block, int end) {
    CRC32C crc = new CRC32C();
    crc.update(block.duplicate().position(CHECKED_FROM).limit(end));
    return (int) crc.getValue();
  }
}
