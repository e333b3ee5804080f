package io.quorate.concurrent;

import java.util.concurrent.atomic.LongAdder;

/** Counts batches and the items in them: their quotient is the mean batch size. Thread-safe. */
public final class BatchCounter {
  private final LongAdder batches = new LongAdder();
  private final LongAdder items = new LongAdder();

  /** Counts one batch. */
  public void count(int size) {
    batches.increment();
    items.add(size);
  }

  /** Batches so far. */
  public long batches() {
    return batches.sum();
  }

  /** Items in all batches so far. */
  public long items() {
    return items.sum();
  }
}
