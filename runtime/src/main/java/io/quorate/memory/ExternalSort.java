package io.quorate.memory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/**
 * Sorts any number of entries in limited memory: sorted runs go to a temporary file, and are merged
 * while they are read. Entries with the same key keep the order in which they were added. Internal.
 * One thread adds; afterwards several threads can read, each with its own cursor. Blocks on disk
 * I/O, and fails like {@link SpoolFile}.
 */
public final class ExternalSort<K extends Comparable<? super K>, T> implements AutoCloseable {
  /** Approximate size of an entry on the heap without its bytes. */
  private static final int ENTRY_BYTES = 160;

  /**
   * Maximum number of runs after {@link #finish}. A cursor holds one block of each run in memory.
   */
  private static final int MERGED_RUNS = 32;

  /** The key and the encoding of an entry. */
  public interface Format<K, T> {
    K key(T entry);

    /** Returns the exact size of the encoded entry in bytes. */
    int size(T entry);

    void write(T entry, ByteBuffer out);

    T read(ByteBuffer in);
  }

  private final Spool spool;
  private final Format<K, T> format;
  private final int blockBytes;
  private final long runBytes;
  private final List<T> unsorted = new ArrayList<>();
  private long unsortedBytes;
  private SpoolFile file;
  private List<SortedRun<K>> runs = new ArrayList<>();

  /**
   * Creates an empty sort.
   *
   * @param blockBytes unit of reads. The last key of each block stays in memory
   * @param runBytes memory for the entries of {@link #add}
   */
  public ExternalSort(Spool spool, Format<K, T> format, int blockBytes, long runBytes) {
    this.spool = spool;
    this.format = format;
    this.blockBytes = blockBytes;
    this.runBytes = runBytes;
    this.file = spool.create();
  }

  /** Adds an entry. Cursors return it after {@link #finish}. */
  public void add(T entry) {
    unsorted.add(entry);
    unsortedBytes += ENTRY_BYTES + format.size(entry);
    if (unsortedBytes >= runBytes) {
      spill();
    }
  }

  /** Adds entries that are in order. New cursors return them at once. */
  public void addRun(List<T> sorted) {
    if (!sorted.isEmpty()) {
      runs.add(SortedRun.write(sorted.iterator(), file, format, blockBytes));
    }
  }

  private void spill() {
    unsorted.sort(Comparator.comparing(format::key));
    addRun(unsorted);
    unsorted.clear();
    unsortedBytes = 0;
  }

  /**
   * Writes the remaining entries, and merges runs until few are left. Needs twice the space
   * meanwhile. Idempotent.
   */
  public void finish() {
    spill();
    while (runs.size() > MERGED_RUNS) {
      merge(cursor -> cursor);
    }
  }

  /**
   * Removes each entry that a later one with the same key follows. Reads and writes all entries.
   */
  public void keepLast() {
    finish();
    merge(SortCursor::lastOfEachKey);
  }

  private void merge(Function<SortCursor<K, T>, Iterator<T>> kept) {
    SpoolFile source = file;
    try (source) {
      file = spool.create();
      List<SortedRun<K>> merged = new ArrayList<>();
      for (int from = 0; from < runs.size(); from += MERGED_RUNS) {
        List<SortedRun<K>> group = runs.subList(from, Math.min(runs.size(), from + MERGED_RUNS));
        merged.add(SortedRun.write(
            kept.apply(new SortCursor<>(group, format, null)), file, format, blockBytes));
      }
      runs = merged;
    }
  }

  /** Returns all entries in key order. */
  public SortCursor<K, T> all() {
    return new SortCursor<>(runs, format, null);
  }

  /** Returns the entries from this key on. */
  public SortCursor<K, T> from(K key) {
    return new SortCursor<>(runs, format, key);
  }

  /** Deletes the file. Idempotent. */
  @Override
  public void close() {
    file.close();
  }
}
