package io.quorate.raft.segment;

/**
 * Positions in the segmented log: the number of the segment (upper half) and the offset in it.
 * Later records have greater positions, also after a restart.
 */
final class SegmentPosition {
  private static final int OFFSET_BITS = 32;

  private SegmentPosition() {}

  static long of(int segment, long offset) {
    return (long) segment << OFFSET_BITS | offset;
  }

  static int segment(long position) {
    return (int) (position >>> OFFSET_BITS);
  }

  static long offset(long position) {
    return position & 0xFFFF_FFFFL;
  }

  static String toString(long position) {
    return segment(position) + ":" + offset(position);
  }
}
