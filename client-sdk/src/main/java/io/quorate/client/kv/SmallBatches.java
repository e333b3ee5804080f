package io.quorate.client.kv;

import io.quorate.client.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/** Divides a batch of an import or a restore for a store that serves other clients. Stateless. */
public final class SmallBatches {
  private static final int MAX_KEYS = 64;
  private static final int MAX_BYTES = 64 << 10;

  private SmallBatches() {}

  /** Returns consecutive parts, none of them empty. Only a part with one key may exceed the limits. */
  public static <T> List<List<T>> of(List<T> batch, ToIntFunction<T> size) {
    List<List<T>> parts = new ArrayList<>();
    int from = 0;
    while (from < batch.size()) {
      int to = from + 1;
      long bytes = size.applyAsInt(batch.get(from));
      while (to < batch.size() && to - from < MAX_KEYS) {
        bytes += size.applyAsInt(batch.get(to));
        if (bytes > MAX_BYTES) {
          break;
        }
        to++;
      }
      parts.add(batch.subList(from, to));
      from = to;
    }
    return parts;
  }

  /** Returns whether a store has asked for small batches. */
  public static boolean areRequested(RefusedException refused) {
    return refused.refusal().getTooLarge();
  }
}
