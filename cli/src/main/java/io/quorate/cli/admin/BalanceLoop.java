package io.quorate.cli.admin;

import io.quorate.cli.exit.Failure;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementClient;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits until the cluster is balanced, and prints a line for each change. Blocks the command's
 * thread.
 */
public record BalanceLoop(PlacementClient placement, PrintWriter progress) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** The heartbeats after the end of an operator can make PD plan another. */
  private static final int IDLE_POLLS = 3;

  /**
   * Returns whether the cluster is balanced within the timeout.
   *
   * @param check called before each request; may throw an exception to end the wait
   */
  public boolean await(Duration timeout, Runnable check) {
    long started = System.nanoTime();
    String printed = "";
    int idlePolls = 0;
    while (true) {
      check.run();
      BalanceProgress state = read();
      Duration waited = Duration.ofNanos(System.nanoTime() - started);
      if (!state.line().equals(printed)) {
        printed = state.line();
        progress.printf(Locale.ROOT, "%4d s  %s%n", waited.toSeconds(), printed);
        progress.flush();
      }
      idlePolls = state.isIdle() ? idlePolls + 1 : 0;
      boolean isBalanced = state.isBalanced() && idlePolls >= IDLE_POLLS;
      if (isBalanced || waited.compareTo(timeout) >= 0) {
        return isBalanced;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private BalanceProgress read() {
    try {
      return BalanceProgress.of(
          placement.stores().join(),
          placement.admin().listSchedulers().join(),
          placement.listAllRegions().join().stream().map(Located::region).toList());
    } catch (CompletionException e) {
      return BalanceProgress.unknown(Failure.of(e).message());
    }
  }
}
