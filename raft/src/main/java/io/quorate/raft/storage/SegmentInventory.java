package io.quorate.raft.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.file.Checksums;
import io.quorate.file.DurableFile;
import io.quorate.file.FileStatus;
import io.quorate.raft.segment.SegmentedLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A file beside the directory of the segments that records which of them must exist. A segment is
 * recorded before its first block is acknowledged, and removed from the record before it is
 * released. So a crash can leave more segments than recorded, never fewer. Thread-safe. Blocks on
 * disk I/O.
 *
 * <p>Format: oldest segment (4 bytes), newest segment (4), CRC-32C of the name of RocksDB's
 * manifest (4), CRC-32C of these (4). It is updated in place, within one sector.
 */
final class SegmentInventory implements AutoCloseable {
  static final String FILE = "raft-log.inventory";

  private static final int BYTES = 4 * Integer.BYTES;

  private final Path database;
  private final RandomAccessFile file;
  private final boolean sync;

  @GuardedBy("this")
  private int oldest;

  private volatile int newest;

  private SegmentInventory(Path database, int oldest, int newest, boolean sync) throws IOException {
    this.database = database;
    this.oldest = oldest;
    this.newest = newest;
    this.sync = sync;
    DurableFile.replace(database.resolve(FILE), encode(oldest, newest));
    this.file = new RandomAccessFile(database.resolve(FILE).toFile(), "rw");
  }

  /** Records the segments of a log that was just opened. */
  static SegmentInventory create(Path database, SegmentedLog log, boolean sync) throws IOException {
    return new SegmentInventory(database, log.oldestSegment(), log.newestSegment(), sync);
  }

  /**
   * Checks the segments of a closed database that has them.
   *
   * @throws DataLossException if one is missing
   */
  static void check(Path database) throws IOException {
    Path directory = database.resolve(SegmentStore.DIRECTORY);
    List<Integer> found =
        FileStatus.isDirectory(directory) ? SegmentedLog.segmentsIn(directory) : List.of();
    if (found.isEmpty()) {
      throw new DataLossException(
          database, "the Raft log in " + SegmentStore.DIRECTORY + " is missing");
    }
    int newest = found.get(found.size() - 1);
    // Older versions keep no inventory. They release a segment only if this many remain.
    int oldest = Math.max(1, newest - SegmentStore.SEGMENTS + 1);
    if (FileStatus.exists(database.resolve(FILE))) {
      ByteBuffer recorded = read(database);
      // With another manifest, such a version may have run since.
      boolean current = recorded.getInt(8) == manifest(database);
      oldest = current ? recorded.getInt(0) : Math.max(oldest, recorded.getInt(0));
      newest = Math.max(newest, recorded.getInt(4));
    }
    for (int number = oldest; number <= newest; number++) {
      if (!found.contains(number)) {
        throw new DataLossException(database, "segment " + number + " of the Raft log is missing");
      }
    }
  }

  /**
   * Returns the number below which all segments of a closed database were released; 0 if it is not
   * known. A copy onto an earlier copy of the directory keeps such files, possibly incomplete.
   */
  static int oldest(Path database) throws IOException {
    return FileStatus.exists(database.resolve(FILE)) ? read(database).getInt(0) : 0;
  }

  private static ByteBuffer read(Path database) throws IOException {
    byte[] bytes = Files.readAllBytes(database.resolve(FILE));
    ByteBuffer recorded = ByteBuffer.wrap(bytes);
    if (bytes.length != BYTES || recorded.getInt(12) != Checksums.of(bytes, 0, 12)) {
      throw new DataLossException(database, "the file " + FILE + " is corrupt");
    }
    return recorded;
  }

  /** Records that the log reaches up to this segment. Takes no lock if that is known. */
  void extendTo(int segment) throws IOException {
    if (segment > newest) {
      update(0, segment);
    }
  }

  /** Records that the oldest segment is no longer needed. */
  void release(int segment) throws IOException {
    update(segment + 1, 0);
  }

  private synchronized void update(int from, int to) throws IOException {
    oldest = Math.max(oldest, from);
    int last = Math.max(newest, to);
    file.seek(0);
    file.write(encode(oldest, last));
    if (sync) {
      file.getFD().sync();
    }
    newest = last;
  }

  private byte[] encode(int from, int to) throws IOException {
    ByteBuffer bytes =
        ByteBuffer.allocate(BYTES).putInt(from).putInt(to).putInt(manifest(database));
    return bytes.putInt(Checksums.of(bytes.array(), 0, 12)).array();
  }

  private static int manifest(Path database) throws IOException {
    byte[] name = RocksFiles.manifest(database).getBytes(StandardCharsets.ISO_8859_1);
    return Checksums.of(name, 0, name.length);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
