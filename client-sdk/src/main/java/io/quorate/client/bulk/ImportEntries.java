package io.quorate.client.bulk;

import io.quorate.memory.ExternalSort;
import io.quorate.memory.SortCursor;
import io.quorate.memory.Spool;
import io.quorate.model.Bytes;
import io.quorate.model.PairFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Sorts the keys of an import, each with its value and the place where it was read. Not
 * thread-safe. Blocks on disk I/O.
 */
public final class ImportEntries implements AutoCloseable {
  /** The values are {@code length ‖ origin ‖ value}. */
  private final ExternalSort<Bytes, Map.Entry<Bytes, Bytes>> sort;

  public ImportEntries(Spool spool) {
    this.sort = PairFormat.sortIn(spool);
  }

  /** Adds an entry. The origin, which may be empty, names it if its key is repeated. */
  public void add(Bytes key, Bytes value, String origin) {
    byte[] text = origin.getBytes(StandardCharsets.UTF_8);
    ByteBuffer both = ByteBuffer.allocate(Integer.BYTES + text.length + value.length());
    sort.add(Map.entry(
        key,
        Bytes.wrap(both.putInt(text.length).put(text).put(value.unsafeArray()).array())));
  }

  /**
   * Passes on all keys and values in key order.
   *
   * @throws IllegalArgumentException if a key occurs twice
   */
  void forEach(BiConsumer<Bytes, Bytes> sink) {
    sort.finish();
    for (SortCursor<Bytes, Map.Entry<Bytes, Bytes>> entries = sort.all(); entries.hasNext(); ) {
      Map.Entry<Bytes, Bytes> entry = entries.next();
      Bytes both = entry.getValue();
      if (entries.isAt(entry.getKey())) {
        String places = origin(both).isEmpty()
            ? ""
            : " (" + origin(both) + " and " + origin(entries.next().getValue()) + ")";
        throw new IllegalArgumentException(
            "key " + entry.getKey() + " occurs more than once" + places + "; nothing was imported");
      }
      sink.accept(entry.getKey(), both.slice(valueStart(both), both.length()));
    }
  }

  private static int valueStart(Bytes both) {
    return Integer.BYTES + ByteBuffer.wrap(both.unsafeArray()).getInt();
  }

  private static String origin(Bytes both) {
    return both.slice(Integer.BYTES, valueStart(both)).toUtf8();
  }

  /** Deletes the temporary file. Idempotent. */
  @Override
  public void close() {
    sort.close();
  }
}
