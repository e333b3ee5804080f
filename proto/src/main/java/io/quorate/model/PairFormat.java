package io.quorate.model;

import io.quorate.api.Internal;
import io.quorate.memory.ExternalSort;
import io.quorate.memory.Spool;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * The format of keys with values in an {@link ExternalSort}. Stateless.
 *
 * @hidden
 */
@Internal
public final class PairFormat implements ExternalSort.Format<Bytes, Map.Entry<Bytes, Bytes>> {
  private static final int BLOCK_BYTES = 128 << 10;
  private static final long MAX_RUN_BYTES = 128L << 20;

  private PairFormat() {}

  /** Returns a sort that uses up to an eighth of the heap. */
  public static ExternalSort<Bytes, Map.Entry<Bytes, Bytes>> sortIn(Spool spool) {
    return new ExternalSort<>(
        spool,
        new PairFormat(),
        BLOCK_BYTES,
        Math.min(MAX_RUN_BYTES, Runtime.getRuntime().maxMemory() / 8));
  }

  @Override
  public Bytes key(Map.Entry<Bytes, Bytes> entry) {
    return entry.getKey();
  }

  @Override
  public int size(Map.Entry<Bytes, Bytes> entry) {
    return 2 * Integer.BYTES + entry.getKey().length() + entry.getValue().length();
  }

  @Override
  public void write(Map.Entry<Bytes, Bytes> entry, ByteBuffer out) {
    out.putInt(entry.getKey().length()).put(entry.getKey().unsafeArray());
    out.putInt(entry.getValue().length()).put(entry.getValue().unsafeArray());
  }

  @Override
  public Map.Entry<Bytes, Bytes> read(ByteBuffer in) {
    return Map.entry(readBytes(in), readBytes(in));
  }

  private static Bytes readBytes(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return Bytes.wrap(bytes);
  }
}
