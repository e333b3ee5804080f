package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.cli.text.MovesText;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementException;
import io.quorate.health.DrainOutlook;
import io.quorate.model.StoreId;
import io.quorate.model.StoreNames;
import io.quorate.proto.ChangeMemberResponse;
import io.quorate.proto.MovesLeft;
import io.quorate.proto.OperatorStatus;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Waits until an operation of the placement driver is complete, and prints its progress. Blocks the
 * command's thread.
 *
 * @param placement polled for the state
 * @param progress receives one line per change
 * @param timeout maximum total time
 */
record WaitLoop(PlacementClient placement, PrintWriter progress, Duration timeout) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** Number of ended operators that are searched for the awaited ones. */
  private static final int ENDED_LISTED = 1_000;

  /** Prints a state when it changes, and the data left with it, or at most every two seconds. */
  private final class ProgressLine {
    private static final long REPEAT_NANOS = 2_000_000_000L;

    private String state = "";
    private String printed = "";
    private long readAt;

    void update(String now, Supplier<MovesLeft> left) {
      if (now.equals(state) && System.nanoTime() - readAt < REPEAT_NANOS) {
        return;
      }
      String line = now + MovesText.after("; ", left.get());
      if (!line.equals(printed)) {
        print(line);
      }
      state = now;
      printed = line;
      readAt = System.nanoTime();
    }
  }

  /** Waits for operators and returns their final state, or their current one after the timeout. */
  List<OperatorStatus> operators(List<OperatorStatus> ordered) {
    Map<Long, OperatorStatus> known = new HashMap<>();
    Map<Long, ProgressLine> lines = new HashMap<>();
    Consumer<OperatorStatus> report = operator -> lines
        .computeIfAbsent(operator.getNumber(), any -> new ProgressLine())
        .update(line(operator), operator::getMovesLeft);
    for (OperatorStatus operator : ordered) {
      // An operator may end before its state is read for the first time.
      known.put(operator.getNumber(), operator);
      report.accept(operator);
    }
    await(() -> {
      List<OperatorStatus> listed =
          placement.admin().listOperators(ENDED_LISTED).join();
      for (OperatorStatus operator : List.copyOf(known.values())) {
        Optional<OperatorStatus> now = listed.stream().filter(is(operator)).findFirst();
        known.put(operator.getNumber(), now.orElseGet(() -> forgotten(operator)));
      }
      known.values().forEach(report);
      return known.values().stream()
          .noneMatch(operator -> operator.getState() == OperatorStatus.State.RUNNING);
    });
    List<OperatorStatus> all = new ArrayList<>();
    ordered.forEach(operator -> all.add(known.getOrDefault(operator.getNumber(), operator)));
    return all;
  }

  /**
   * Returns whether it is the same operator. Numbers are unique only within one leader's term, so
   * region and steps are compared, too.
   */
  private static Predicate<OperatorStatus> is(OperatorStatus operator) {
    return other -> other.getNumber() == operator.getNumber()
        && other.getRegionId() == operator.getRegionId()
        && other.getStepsList().equals(operator.getStepsList());
  }

  private static OperatorStatus forgotten(OperatorStatus operator) {
    return operator.getState() != OperatorStatus.State.RUNNING
        ? operator
        : operator.toBuilder()
            .setState(OperatorStatus.State.CANCELLED)
            .clearMovesLeft()
            .setNote("the PD leader changed and the new one does not know this operator")
            .build();
  }

  private static String line(OperatorStatus operator) {
    String region = "region " + operator.getRegionId() + ": ";
    if (operator.getState() == OperatorStatus.State.RUNNING) {
      int step = Math.min(operator.getStep(), operator.getStepsCount() - 1);
      return region + "step " + (step + 1) + " of " + operator.getStepsCount() + ", "
          + operator.getSteps(step);
    }
    return region
        + operator.getState()
        + (operator.getNote().isEmpty() ? "" : ": " + operator.getNote());
  }

  /**
   * Waits until the store's machine may be switched off. Returns false after the timeout, or when
   * only its PD remains and has to stay.
   */
  boolean drained(StoreId store) {
    Supplier<DrainOutlook> outlook =
        () -> new DrainOutlook(placement.stores().join(), store.value());
    return retired(store)
        && await(() -> {
          DrainOutlook now = outlook.get();
          return now.maySwitchOff() || now.mustStay();
        })
        && outlook.get().maySwitchOff();
  }

  private boolean retired(StoreId store) {
    return store(
        store,
        status -> status.getStore().getState() == StoreState.RETIRED,
        status -> "store " + store + " is " + status.getStore().getState() + ", holds "
            + status.getStats().getRegionCount() + " replicas",
        () -> placement.admin().listSchedulers().join().getMovesLeft());
  }

  /** Waits until the store with this name or id serves. Returns false after the timeout. */
  boolean joined(String store) {
    ProgressLine line = new ProgressLine();
    return await(() -> {
      boolean found = placement.listStores().join().stream()
          .anyMatch(status -> serves(status)
              && List.of(
                      StoreNames.of(status.getStore()),
                      "" + status.getStore().getStoreId(),
                      "store-" + status.getStore().getStoreId())
                  .contains(store));
      line.update(
          found ? store + " has joined" : "waiting for " + store + " to join",
          MovesLeft::getDefaultInstance);
      return found;
    });
  }

  static boolean serves(StoreStatus store) {
    return store.getStore().getState() == StoreState.UP && !store.getUnresponsive();
  }

  /** Waits until the store leads no region. Returns false after the timeout. */
  boolean leadsNothing(StoreId store) {
    return store(
        store,
        status -> status.getStats().getLeaderCount() == 0,
        status -> "store " + store + " is " + status.getStore().getState() + ", leads "
            + status.getStats().getLeaderCount() + " regions",
        MovesLeft::getDefaultInstance);
  }

  private interface Words {
    String of(StoreStatus status);
  }

  private boolean store(
      StoreId store, Predicate<StoreStatus> done, Words words, Supplier<MovesLeft> left) {
    ProgressLine line = new ProgressLine();
    return await(() -> {
      Optional<StoreStatus> now = placement.listStores().join().stream()
          .filter(status -> status.getStore().getStoreId() == store.value())
          .findFirst();
      now.ifPresent(status -> line.update(
          new StoreNames(List.of(status)).addTo(words.of(status)),
          done.test(status) ? MovesLeft::getDefaultInstance : left));
      return now.filter(done).isPresent();
    });
  }

  /**
   * Repeats the steps of a change of the PD group until it is done.
   *
   * @return false after the timeout
   * @throws CompletionException if the leader refuses the change
   */
  boolean member(Supplier<CompletableFuture<ChangeMemberResponse>> step) {
    String[] reported = {""};
    return await(() -> {
      ChangeMemberResponse now = step.get().join();
      if (!now.getDone() && !now.getProgress().equals(reported[0])) {
        reported[0] = now.getProgress();
        print(reported[0]);
      }
      return now.getDone();
    });
  }

  private void print(String line) {
    progress.println(line);
    progress.flush();
  }

  private boolean await(BooleanSupplier done) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      try {
        if (done.getAsBoolean()) {
          return true;
        }
      } catch (PlacementException | CompletionException e) {
        if (Failure.of(e).exitCode() == ExitCode.REFUSED) {
          throw e;
        }
        print(
            "no response from the placement driver, retrying: " + Failure.of(e).message());
      }
      if (System.nanoTime() - deadline >= 0) {
        return false;
      }
      new CompletableFuture<Void>()
          .completeOnTimeout(null, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
  }
}
