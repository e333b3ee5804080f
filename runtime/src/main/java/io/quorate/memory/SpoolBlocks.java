package io.quorate.memory;

import java.util.ArrayDeque;

/**
 * Divides one temporary file into reusable blocks, so that any number of {@link SpoolQueue}s need
 * one file descriptor. The file is deleted with its last block. Confined to the
 * {@link SpoolWriter}. Blocks on disk I/O.
 */
final class SpoolBlocks {
  static final int BYTES = 64 << 10;

  private final Spool spool;
  private final ArrayDeque<Long> free = new ArrayDeque<>();
  private SpoolFile file;
  private int used;

  SpoolBlocks(Spool spool) {
    this.spool = spool;
    this.file = spool.create();
  }

  SpoolFile file() {
    return file;
  }

  /** Returns the offset of a block. */
  long allocate() {
    long offset = free.isEmpty() ? file.extend(BYTES) : free.pop();
    used++;
    return offset;
  }

  void release(long offset) {
    free.push(offset);
    if (--used == 0) {
      free.clear();
      file.close();
      file = spool.create();
    }
  }
}
