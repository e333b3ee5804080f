package io.quorate.region.command.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.SeedBase;
import org.junit.jupiter.api.Test;

/**
 * Checks that a transaction over several regions is visible completely or not at all, for every
 * reader at every revision. Messages are duplicated, late, lost or reordered, and regions are split
 * and merged meanwhile. Runs many small simulations, each from its own seed. Run a single one with
 * {@code -Dseed=N}, or more of them with {@code -Dseeds=N}.
 */
final class TransactionProperties {
  private static final int STEPS = 400;

  @Test
  void transactionsAreWholeInEveryWorld() {
    Long only = Long.getLong("seed");
    long seeds = only == null ? Long.getLong("seeds", 1000) : 1;
    long committed = 0;
    for (long i = 0; i < seeds; i++) {
      committed += run(only == null ? SeedBase.plus(i) : only);
    }
    if (only == null) {
      assertThat(committed).as("transactions that made it").isGreaterThan(seeds);
    }
  }

  private static int run(long seed) {
    try {
      TransactionWorld world = new TransactionWorld(seed);
      for (int step = 0; step < STEPS; step++) {
        world.step();
      }
      world.settle();
      world.check();
      return world.committed();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
    }
  }
}
