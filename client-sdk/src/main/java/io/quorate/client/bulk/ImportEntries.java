package io.quorate.client.bulk;

import io.quorate.client.KeyValue;
import io.quorate.memory.ExternalSort;
import io.quorate.memory.SortCursor;
import io.quorate.memory.Spool;
import io.quorate.model.Bytes;
import io.quorate.model.PairFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Sorts the keys of an import, each with its value and the place where it was read. Not
 * thread-safe. Blocks on disk I/O.
 */
public final class ImportEntries implements AutoCloseable {
  /** The values are {@code length ‖ origin ‖ time to live ‖ value}. */
  private final ExternalSort<Bytes, Map.Entry<Bytes, Bytes>> sort;

  public ImportEntries(Spool spool) {
    this.sort = PairFormat.sortIn(spool);
  }

  /** Adds an entry. The origin, which may be empty, names it if its key is repeated. */
  public void add(Bytes key, Bytes value, long ttlMillis, String origin) {
    byte[] text = origin.getBytes(StandardCharsets.UTF_8);
    ByteBuffer both =
        ByteBuffer.allocate(Integer.BYTES + text.length + Long.BYTES + value.length());
    sort.add(Map.entry(
        key,
        Bytes.wrap(both.putInt(text.length)
            .put(text)
            .putLong(ttlMillis)
            .put(value.unsafeArray())
            .array())));
  }

  /**
   * Passes on the keys without a time to live, and their values, in key order.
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
      KeyValue kv = decode(entry);
      if (kv.ttlMillis() == 0) {
        sink.accept(kv.key(), kv.value());
      }
    }
  }

  /** Passes on the keys with a time to live, in key order. Follows {@link #forEach}. */
  public void forEachExpiring(Consumer<KeyValue> sink) {
    for (SortCursor<Bytes, Map.Entry<Bytes, Bytes>> entries = sort.all(); entries.hasNext(); ) {
      Optional.of(decode(entries.next())).filter(kv -> kv.ttlMillis() != 0).ifPresent(sink);
    }
  }

  private static KeyValue decode(Map.Entry<Bytes, Bytes> entry) {
    Bytes both = entry.getValue();
    int end = originEnd(both);
    return new KeyValue(
        entry.getKey(),
        both.slice(end + Long.BYTES, both.length()),
        0,
        0,
        0,
        0,
        ByteBuffer.wrap(both.unsafeArray()).getLong(end));
  }

  private static int originEnd(Bytes both) {
    return Integer.BYTES + ByteBuffer.wrap(both.unsafeArray()).getInt();
  }

  private static String origin(Bytes both) {
    return both.slice(Integer.BYTES, originEnd(both)).toUtf8();
  }

  /** Deletes the temporary file. Idempotent. */
  @Override
  public void close() {
    sort.close();
  }
}
