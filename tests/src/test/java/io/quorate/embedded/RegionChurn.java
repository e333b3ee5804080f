package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.awaitility.Awaitility;

/**
 * Transfers the leaders of a cluster's regions continuously while clients work, and regularly
 * splits a region at the next given key. Owned by one test. Uses its own thread.
 */
final class RegionChurn implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 60;
  /** Number of leader transfers between two splits. */
  private static final int MOVES_PER_SPLIT = 3;
  /**
   * Number of client requests between two leader transfers. This adapts the rate of the transfers
   * to the speed of the machine.
   */
  private static final int TRAFFIC_PER_MOVE = 25;

  private final Disturbance disturbance;
  private final IntSupplier traffic;
  private final Deque<Bytes> splitKeys = new ArrayDeque<>();
  private final Random random = new Random(11);
  private final AtomicInteger moved = new AtomicInteger();
  private final AtomicInteger cut = new AtomicInteger();
  private final Thread thread = new Thread(this::run, "unrest");
  private volatile boolean over;

  private RegionChurn(EmbeddedCluster cluster, IntSupplier traffic, List<Bytes> splitKeys) {
    this.disturbance = new Disturbance(cluster);
    this.traffic = traffic;
    this.splitKeys.addAll(splitKeys);
  }

  /**
   * Starts the thread. Splits follow the order of the keys until all keys are used.
   *
   * @param traffic returns the number of completed client requests
   */
  static RegionChurn begin(EmbeddedCluster cluster, IntSupplier traffic, String... cuts) {
    RegionChurn churn = new RegionChurn(cluster, traffic, SplitKeys.of(List.of(cuts)));
    churn.thread.start();
    return churn;
  }

  int moves() {
    return moved.get();
  }

  int cuts() {
    return cut.get();
  }

  private void run() {
    for (int round = 1; !over; round++) {
      awaitTraffic();
      if (disturbance.tryTransfer(random)) {
        moved.incrementAndGet();
      }
      if (round % MOVES_PER_SPLIT == 0
          && !splitKeys.isEmpty()
          && disturbance.trySplit(splitKeys.getFirst())) {
        splitKeys.removeFirst();
        cut.incrementAndGet();
      }
    }
  }

  private void awaitTraffic() {
    int enough = traffic.getAsInt() + TRAFFIC_PER_MOVE;
    Awaitility.await()
        .forever()
        .pollInterval(10, TimeUnit.MILLISECONDS)
        .until(() -> over || traffic.getAsInt() >= enough);
  }

  /** Stops the thread, and checks that at least one leader moved. */
  @Override
  public void close() {
    over = true;
    Awaitility.await().atMost(TIMEOUT_SECONDS, TimeUnit.SECONDS).until(() -> !thread.isAlive());
    assertThat(moved.get()).as("leaders that moved").isPositive();
  }
}
