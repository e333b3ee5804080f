package io.quorate.cli.local;

import io.quorate.cli.exit.Failure;
import io.quorate.cli.text.MovesText;
import io.quorate.client.placement.PlacementClient;
import io.quorate.proto.SchedulerStatus;
import io.quorate.proto.SchedulersResponse;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * Waits until PD has nothing left to move, and prints a line for each change. Blocks the command's
 * thread.
 */
record BalanceLoop(PlacementClient placement, PrintWriter progress) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** The counts of the stores arrive one heartbeat after the end of an operator. */
  private static final int POLLS_AT_REST = 3;

  private record State(String line, boolean atRest) {}

  /**
   * Returns whether the cluster is balanced within the timeout.
   *
   * @param check called before each request; may throw an exception to end the wait
   */
  boolean await(Duration timeout, Runnable check) {
    long started = System.nanoTime();
    String printed = "";
    int atRest = 0;
    while (true) {
      check.run();
      State state = read();
      Duration waited = Duration.ofNanos(System.nanoTime() - started);
      if (!state.line.equals(printed)) {
        printed = state.line;
        progress.printf("%4d s  %s%n", waited.toSeconds(), printed);
        progress.flush();
      }
      atRest = state.atRest ? atRest + 1 : 0;
      if (atRest == POLLS_AT_REST || waited.compareTo(timeout) >= 0) {
        return atRest == POLLS_AT_REST;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private State read() {
    try {
      List<StoreStatus> stores = placement.listStores().join().stream()
          .filter(store -> store.getStore().getState() != StoreState.RETIRED)
          .toList();
      SchedulersResponse schedulers = placement.admin().listSchedulers().join();
      int running = schedulers.getSchedulersList().stream()
          .mapToInt(SchedulerStatus::getRunning)
          .sum();
      // PD plans nothing for a store before its first heartbeat, or while it is silent.
      String silent = stores.stream()
          .filter(store -> !store.hasStats() || store.getUnresponsive())
          .map(store -> "  no heartbeat of store " + store.getStore().getStoreId())
          .collect(Collectors.joining());
      return new State(
          "replicas " + counts(stores, StoreStats::getRegionCount) + "  leaders "
              + counts(stores, StoreStats::getLeaderCount) + "  moving " + running
              + MovesText.after("  ", schedulers.getMovesLeft()) + silent,
          silent.isEmpty()
              && schedulers.getPlanning()
              && running == 0
              && !schedulers.getMoreToDo());
    } catch (CompletionException e) {
      return new State("no response from the placement driver: " + Failure.of(e).message(), false);
    }
  }

  private static String counts(List<StoreStatus> stores, ToIntFunction<StoreStats> count) {
    return stores.stream()
        .map(store -> String.format("%2d", count.applyAsInt(store.getStats())))
        .collect(Collectors.joining(" "));
  }
}
