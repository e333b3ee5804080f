package io.quorate.memory;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Reads an {@link ExternalSort} in key order. Internal. Not thread-safe. Blocks on disk I/O. */
public final class SortCursor<K extends Comparable<? super K>, T> implements Iterator<T> {
  private final ExternalSort.Format<K, T> format;
  private final PriorityQueue<RunReader> readers;

  /** @param from the least key to return; null: all */
  SortCursor(List<SortedRun<K>> runs, ExternalSort.Format<K, T> format, @Nullable K from) {
    this.format = format;
    this.readers =
        new PriorityQueue<>(Comparator.<RunReader, K>comparing(reader -> format.key(reader.head))
            .thenComparingInt(reader -> reader.position));
    for (int i = 0; i < runs.size(); i++) {
      int block = from == null ? 0 : runs.get(i).find(from);
      if (block < runs.get(i).blocks().size()) {
        readers.add(new RunReader(runs.get(i), i, block));
      }
    }
    if (from != null) {
      skipTo(from);
    }
  }

  /** Skips the entries with a smaller key. */
  public void skipTo(K key) {
    while (hasNext() && format.key(readers.element().head).compareTo(key) < 0) {
      next();
    }
  }

  /** Returns whether the next entry has this key. */
  public boolean isAt(K key) {
    return hasNext() && format.key(readers.element().head).compareTo(key) == 0;
  }

  /** Returns the next entry without moving; null at the end. */
  public @Nullable T peek() {
    return hasNext() ? readers.element().head : null;
  }

  @Override
  public boolean hasNext() {
    return !readers.isEmpty();
  }

  @Override
  public T next() {
    RunReader first = readers.remove();
    T entry = first.head;
    if (first.advance()) {
      readers.add(first);
    }
    return entry;
  }

  /** Returns a view of this cursor with only the last entry of each key. */
  public Iterator<T> lastOfEachKey() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return SortCursor.this.hasNext();
      }

      @Override
      public T next() {
        T last = SortCursor.this.next();
        while (isAt(format.key(last))) {
          last = SortCursor.this.next();
        }
        return last;
      }
    };
  }

  private final class RunReader {
    private final SortedRun<K> run;

    /** Position of the run among all, which orders equal keys. */
    private final int position;

    private int nextBlock;
    private ByteBuffer block;
    private T head;

    RunReader(SortedRun<K> run, int position, int firstBlock) {
      this.run = run;
      this.position = position;
      this.nextBlock = firstBlock + 1;
      this.block = run.read(firstBlock);
      this.head = format.read(block);
    }

    /** Moves to the next entry. Returns false at the end of the run. */
    boolean advance() {
      if (!block.hasRemaining()) {
        if (nextBlock == run.blocks().size()) {
          return false;
        }
        block = run.read(nextBlock++);
      }
      head = format.read(block);
      return true;
    }
  }
}
