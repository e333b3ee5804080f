package io.quorate.region.watch;

import io.quorate.memory.SpoolFile;
import io.quorate.model.Bytes;
import io.quorate.region.storage.ChangeRevision;
import io.quorate.region.storage.NotedChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sorts any number of changes by an external merge sort: sorted runs are written to a file, and merged while they are
 * read. Keeps one block of each run in memory. Not thread-safe. Blocks on disk I/O.
 */
final class SortedChanges {
  private static final int BLOCK_BYTES = 16 << 10;

  /** Size of an encoded change without its key: revision, sub-revision, type, length of the key. */
  private static final int FIXED_BYTES = Long.BYTES + Integer.BYTES + 1 + Integer.BYTES;

  /** Part of a run in the file. */
  private record Block(long offset, int length, ChangeRevision last) {}

  private final SpoolFile file;
  private final List<List<Block>> runs = new ArrayList<>();
  private final PriorityQueue<RunReader> readers =
      new PriorityQueue<>(Comparator.comparing(reader -> reader.head.place()));

  /** Position after which the readers continue; null before the first seek. */
  private @Nullable ChangeRevision position;

  private boolean closed;

  SortedChanges(SpoolFile file) {
    this.file = file;
  }

  /** Adds changes that are in order. Must be called before the first {@link #seek}. */
  void addRun(List<NotedChange> changes) {
    List<Block> blocks = new ArrayList<>();
    int from = 0;
    int bytes = 0;
    for (int i = 0; i < changes.size(); i++) {
      bytes += FIXED_BYTES + changes.get(i).key().length();
      if (bytes >= BLOCK_BYTES || i == changes.size() - 1) {
        long offset = file.append(encode(changes.subList(from, i + 1), bytes));
        blocks.add(new Block(offset, bytes, changes.get(i).place()));
        from = i + 1;
        bytes = 0;
      }
    }
    runs.add(blocks);
  }

  private static byte[] encode(List<NotedChange> changes, int bytes) {
    ByteBuffer out = ByteBuffer.allocate(bytes);
    for (NotedChange change : changes) {
      out.putLong(change.revision())
          .putInt(change.place().sub())
          .put((byte) (change.delete() ? 1 : 0))
          .putInt(change.key().length())
          .put(change.key().toByteArray());
    }
    return out.array();
  }

  private static NotedChange decode(ByteBuffer in) {
    ChangeRevision position = new ChangeRevision(in.getLong(), in.getInt());
    boolean delete = in.get() != 0;
    byte[] key = new byte[in.getInt()];
    in.get(key);
    return new NotedChange(position, Bytes.wrap(key), delete);
  }

  /** Continues after a position. Reads nothing if the next change remains the same. */
  void seek(ChangeRevision after) {
    NotedChange next = peek();
    if (position == null
        || after.compareTo(position) < 0
        || (next != null && next.place().compareTo(after) <= 0)) {
      readers.clear();
      for (List<Block> run : runs) {
        int first = 0;
        while (first < run.size() && run.get(first).last().compareTo(after) <= 0) {
          first++;
        }
        if (first < run.size()) {
          readers.add(new RunReader(run.subList(first, run.size())));
        }
      }
      skipTo(after);
    }
  }

  /** Returns the next change without moving; null at the end. */
  @Nullable
  NotedChange peek() {
    RunReader first = readers.peek();
    return first == null ? null : first.head;
  }

  /** Returns the next change; null at the end. */
  @Nullable
  NotedChange next() {
    NotedChange next = peek();
    if (next != null) {
      skipTo(next.place());
    }
    return next;
  }

  private void skipTo(ChangeRevision after) {
    position = after;
    for (RunReader first = readers.peek();
        first != null && first.head.place().compareTo(after) <= 0;
        first = readers.peek()) {
      readers.remove();
      if (first.advance()) {
        readers.add(first);
      }
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Deletes the file. Idempotent. */
  void close() {
    closed = true;
    file.close();
  }

  /** Reads the blocks of one run. */
  private final class RunReader {
    private final List<Block> blocks;
    private int nextBlock;
    private ByteBuffer block;
    private NotedChange head;

    RunReader(List<Block> blocks) {
      this.blocks = blocks;
      this.block = read(blocks.get(nextBlock++));
      this.head = decode(block);
    }

    /** Moves to the next change. Returns false at the end of the run. */
    boolean advance() {
      if (!block.hasRemaining()) {
        if (nextBlock == blocks.size()) {
          return false;
        }
        block = read(blocks.get(nextBlock++));
      }
      head = decode(block);
      return true;
    }
  }

  private ByteBuffer read(Block block) {
    return ByteBuffer.wrap(file.read(block.offset(), block.length()));
  }
}
