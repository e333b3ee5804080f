package io.quorate.client.bulk;

import io.quorate.model.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.Stream;

/**
 * Sorts any number of keys with their values in limited memory: sorted runs go to files, which are merged. Not thread-safe. Blocks
 * on disk I/O.
 */
public final class SortedEntries {
  /** Approximate size of an entry on the heap without its bytes. */
  private static final int ENTRY_BYTES = 112;

  private static final int BUFFER_BYTES = 64 << 10;

  /** Maximum number of runs that are read at the same time. Each holds an entry in memory. */
  private static final int MERGED_RUNS = 32;

  private final Path directory;
  private final long runBytes;
  private final Deque<Run> runs = new ArrayDeque<>();
  private final List<Map.Entry<Bytes, Bytes>> newest = new ArrayList<>();
  private long newestBytes;
  private int files;

  private record Run(Path file, long entries) {}

  /** Receives entries in key order. */
  interface Sink {
    void accept(Map.Entry<Bytes, Bytes> entry) throws IOException;
  }

  public SortedEntries(Path directory, long runBytes) {
    this.directory = directory;
    this.runBytes = runBytes;
  }

  public void add(Bytes key, Bytes value) throws IOException {
    newest.add(Map.entry(key, value));
    newestBytes += ENTRY_BYTES + key.length() + value.length();
    if (newestBytes >= runBytes) {
      spill();
    }
  }

  private void spill() throws IOException {
    newest.sort(Map.Entry.comparingByKey());
    Run run = new Run(directory.resolve("run-" + files++), newest.size());
    try (DataOutputStream out = output(run.file())) {
      for (Map.Entry<Bytes, Bytes> entry : newest) {
        write(out, entry);
      }
    }
    runs.add(run);
    newest.clear();
    newestBytes = 0;
  }

  /** Passes all entries to the sink, and deletes their files. */
  void drain(Sink sink) throws IOException {
    spill();
    while (runs.size() > MERGED_RUNS) {
      List<Run> first = Stream.generate(runs::remove).limit(MERGED_RUNS).toList();
      Run merged = new Run(
          directory.resolve("run-" + files++),
          first.stream().mapToLong(Run::entries).sum());
      try (DataOutputStream out = output(merged.file())) {
        merge(first, entry -> write(out, entry));
      }
      runs.add(merged);
    }
    merge(List.copyOf(runs), sink);
    runs.clear();
  }

  /** The next entry of a run, and the number of entries after it. */
  private record Cursor(Map.Entry<Bytes, Bytes> entry, DataInputStream in, long left) {}

  private static void merge(List<Run> runs, Sink sink) throws IOException {
    PriorityQueue<Cursor> next =
        new PriorityQueue<>(Comparator.comparing(cursor -> cursor.entry().getKey()));
    List<DataInputStream> opened = new ArrayList<>();
    try {
      for (Run run : runs) {
        DataInputStream in = new DataInputStream(
            new BufferedInputStream(Files.newInputStream(run.file()), BUFFER_BYTES));
        opened.add(in);
        if (run.entries() > 0) {
          next.add(new Cursor(read(in), in, run.entries() - 1));
        }
      }
      for (Cursor first = next.poll(); first != null; first = next.poll()) {
        sink.accept(first.entry());
        if (first.left() > 0) {
          next.add(new Cursor(read(first.in()), first.in(), first.left() - 1));
        }
      }
    } finally {
      for (DataInputStream in : opened) {
        in.close();
      }
    }
    for (Run run : runs) {
      Files.delete(run.file());
    }
  }

  static DataOutputStream output(Path file) throws IOException {
    return new DataOutputStream(
        new BufferedOutputStream(Files.newOutputStream(file), BUFFER_BYTES));
  }

  private static void write(DataOutputStream out, Map.Entry<Bytes, Bytes> entry)
      throws IOException {
    for (Bytes bytes : List.of(entry.getKey(), entry.getValue())) {
      out.writeInt(bytes.length());
      out.write(bytes.unsafeArray());
    }
  }

  private static Map.Entry<Bytes, Bytes> read(DataInputStream in) throws IOException {
    return Map.entry(readBytes(in), readBytes(in));
  }

  private static Bytes readBytes(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return Bytes.wrap(bytes);
  }
}
