package io.quorate.raft.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * Reads the segments of a stopped process without changing them. Not thread-safe. Blocks on disk
 * I/O.
 */
public final class SegmentReader implements AutoCloseable {
  private final Map<Integer, SegmentFile> files = new TreeMap<>();
  private final SegmentRecovery recovery;
  private Optional<String> loss = Optional.empty();

  private SegmentReader(LongUnaryOperator logStart) {
    this.recovery = new SegmentRecovery(logStart);
  }

  /**
   * Reads the segments up to their end or the first corrupt block. The parameters are those of
   * {@link SegmentedLog#open}.
   */
  public static SegmentReader open(Path directory, LongUnaryOperator logStart, long synced)
      throws IOException {
    return open(directory, 0, logStart, synced);
  }

  /** Same, without the segments below a number. */
  public static SegmentReader open(
      Path directory, int oldest, LongUnaryOperator logStart, long synced) throws IOException {
    SegmentReader reader = new SegmentReader(logStart);
    try {
      // Release 0.8 and older wrote the names with the digits of their locale.
      for (Path path : SegmentedLog.filesIn(directory)) {
        int number = SegmentedLog.number(path);
        if (number >= oldest) {
          reader.files.put(number, SegmentFile.openReadOnly(number, path));
        }
      }
      reader.recovery.read(reader.files.values(), synced);
    } catch (SegmentedLog.LossException e) {
      reader.loss = Optional.of(String.valueOf(e.getMessage()));
    } catch (IOException | RuntimeException e) {
      reader.close();
      throw e;
    }
    return reader;
  }

  /** Describes the loss of synced blocks, if there is one. */
  public Optional<String> loss() {
    return loss;
  }

  /** Returns the index from which on the segments replace the entries that are stored elsewhere. */
  public OptionalLong lowestIndex(long group) {
    Long lowest = recovery.lowest().get(group);
    return lowest == null ? OptionalLong.empty() : OptionalLong.of(lowest);
  }

  /** Returns the last index of a group, or 0 if the segments contain none of its entries. */
  public long lastIndex(long group) {
    GroupEntries entries = recovery.groups().get(group);
    return entries == null ? 0 : entries.lastIndex();
  }

  /** Returns an encoded entry; empty if it is in no segment. */
  public Optional<byte[]> read(long group, long index) throws IOException {
    GroupEntries entries = recovery.groups().get(group);
    long position = entries == null ? 0 : entries.position(index);
    SegmentFile file = files.get(SegmentPosition.segment(position));
    if (position == 0 || file == null) {
      return Optional.empty();
    }
    long content = SegmentPosition.offset(position) + SegmentFormat.RECORD_HEADER;
    ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
    file.read(length, content - Integer.BYTES);
    ByteBuffer entry = ByteBuffer.allocate(length.getInt(0));
    file.read(entry, content);
    return Optional.of(entry.array());
  }

  @Override
  public void close() throws IOException {
    for (SegmentFile file : files.values()) {
      file.close();
    }
  }
}
