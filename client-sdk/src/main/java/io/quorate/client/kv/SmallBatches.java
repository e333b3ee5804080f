package io.quorate.client.kv;

import io.quorate.client.RefusedException;
import io.quorate.model.Batcher;
import java.util.List;
import java.util.function.ToLongFunction;

/** Divides a batch of an import or a restore for a store that serves other clients. Stateless. */
public final class SmallBatches {
  private static final int MAX_KEYS = 64;
  private static final int MAX_BYTES = 64 << 10;

  private SmallBatches() {}

  /**
   * Returns consecutive parts, none of them empty. Only a part with one key may exceed the limits.
   */
  public static <T> List<List<T>> of(List<T> batch, ToLongFunction<T> size) {
    return Batcher.divide(batch, MAX_KEYS, MAX_BYTES, size);
  }

  /** Returns whether a store has asked for small batches. */
  public static boolean areRequested(RefusedException refused) {
    return refused.refusal().getTooLarge();
  }
}
