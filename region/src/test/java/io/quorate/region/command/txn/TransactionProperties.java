package io.quorate.region.command.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.command.txn.TransactionWorld.Delivery;
import io.quorate.testing.SeedBase;
import org.junit.jupiter.api.Test;

/**
 * Checks that a transaction over several regions is visible completely or not at all, for every
 * reader at every revision. Messages are duplicated, late, lost or reordered, and regions are split
 * and merged meanwhile. Runs many small simulations, each from its own seed. Run a single one with
 * {@code -Dseed=N}, or more of them with {@code -Dseeds=N}.
 */
final class TransactionProperties {
  @Test
  void transactionsAreWholeWhenMessagesKeepUp() {
    runWorlds(Delivery.FAST, 400, /* updates= */ false);
  }

  @Test
  void transactionsAreWholeWhenMostAreAbandoned() {
    runWorlds(Delivery.SLOW, 800, /* updates= */ false);
  }

  @Test
  void sharedUpdatesAreWrittenInTheOrderOfTheirRevisions() {
    runWorlds(Delivery.FAST, 600, /* updates= */ true);
  }

  private static void runWorlds(Delivery delivery, int steps, boolean updates) {
    Long only = Long.getLong("seed");
    long seeds = only == null ? Long.getLong("seeds", 500) : 1;
    long committed = 0;
    long heldBack = 0;
    for (long i = 0; i < seeds; i++) {
      TransactionWorld world =
          run(only == null ? SeedBase.plus(i) : only, delivery, steps, updates);
      committed += world.committed();
      heldBack += world.heldBack();
    }
    if (only == null) {
      assertThat(committed).as("transactions that made it").isGreaterThan(seeds);
      assertThat(heldBack > 0).as("whether committed updates waited").isEqualTo(updates);
    }
  }

  private static TransactionWorld run(long seed, Delivery delivery, int steps, boolean updates) {
    try {
      TransactionWorld world = new TransactionWorld(seed, delivery, updates);
      for (int step = 0; step < steps; step++) {
        world.step();
      }
      world.settle();
      world.check();
      return world;
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
    }
  }
}
