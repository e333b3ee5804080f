package io.quorate.raft.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes RocksDB end the replay of its write-ahead log at the first hole. Stateless. Blocks on disk
 * I/O.
 *
 * <p>Unsynced pages reach the disk in any order, so a power failure can leave zeros before later
 * records. RocksDB takes zeros in place of a record for padding and continues at the next block. An
 * applied index would then be recovered without the data before it.
 */
final class WalHoles {
  private static final Logger LOG = LoggerFactory.getLogger(WalHoles.class);

  private static final int BLOCK = 32 << 10;

  /** Checksum (4 bytes), length (2), type (1). */
  private static final int HEADER = 7;

  private static final int NO_HOLE = -1;

  private WalHoles() {}

  /**
   * Truncates the file one byte after the beginning of its first hole. RocksDB reports the
   * incomplete header as a torn record and also skips later files. After a clean end it would
   * continue with them. The file of a running database has no hole.
   */
  static void truncateAtFirst(Path file) throws IOException {
    long hole = find(file);
    if (hole != NO_HOLE) {
      try (RandomAccessFile wal = new RandomAccessFile(file.toFile(), "rw")) {
        LOG.warn(
            "write-ahead log has a hole, the replay ends there: file={} offset={} size={}",
            file,
            hole,
            wal.length());
        wal.setLength(hole + 1);
        wal.getFD().sync();
      }
    }
  }

  private static long find(Path file) throws IOException {
    byte[] block = new byte[BLOCK];
    try (InputStream in = Files.newInputStream(file)) {
      for (long start = 0; ; start += BLOCK) {
        int length = in.readNBytes(block, 0, BLOCK);
        int hole = findInBlock(block, length);
        if (hole != NO_HOLE) {
          return start + hole;
        }
        if (length < BLOCK) {
          return NO_HOLE;
        }
      }
    }
  }

  /**
   * Checksums are left to RocksDB: it stops at a corrupt record, so it does not matter what is
   * found behind one.
   */
  private static int findInBlock(byte[] block, int length) {
    int at = 0;
    while (at + HEADER <= length) {
      int content = (block[at + 4] & 0xff) | (block[at + 5] & 0xff) << 8;
      if (content == 0 && block[at + 6] == 0) {
        return at;
      }
      at += HEADER + content;
    }
    return NO_HOLE;
  }
}
