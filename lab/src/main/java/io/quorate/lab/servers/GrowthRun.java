package io.quorate.lab.servers;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementClient;
import io.quorate.model.PeerRole;
import io.quorate.model.StoreId;
import io.quorate.proto.ChangeStoreRequest;
import io.quorate.proto.StoreStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Adds a fourth server to three loaded ones, drains it, and prints the figures of both. Used once;
 * blocks.
 */
final class GrowthRun {
  private static final int ADDED = ServerProcesses.INITIAL;
  private static final String SENT_BYTES = "quorate_raft_snapshots_sent_bytes";

  /** Longer than PD's pause after a failed operator. */
  private static final int REST_SECONDS = 45;

  private static final int STEP_TIMEOUT_SECONDS = 3600;

  private final ServerProcesses servers;
  private final PlacementClient placement;
  private final CheckedKeys keys;
  private final GrowthRecorder recorder;

  GrowthRun(
      ServerProcesses servers,
      PlacementClient placement,
      CheckedKeys keys,
      GrowthRecorder recorder) {
    this.servers = servers;
    this.placement = placement;
    this.keys = keys;
    this.recorder = recorder;
  }

  /** @param settle time from the last move to the measurement of the disks */
  void grow(List<String> program, Duration settle) throws IOException {
    double begin = recorder.now();
    double sentBefore = servers.metric(SENT_BYTES);
    printLatency("before", begin / 2, begin);
    printDisks("before");
    recorder.mark(begin, "fourth server starts");
    servers.start(ADDED, program);
    recordUntil("the new store has a region", () -> dataOf(ADDED) > 0);
    print("time until the new store votes in its first region", "%.0f s", recorder.now() - begin);
    double balanced = recordUntilRest();
    recorder.mark(balanced, "balanced");
    print("time until balanced", "%.0f s", balanced - begin);
    printLatency("while growing", begin, balanced);
    recorder.recordUntil(balanced + settle.toSeconds());
    long moved = dataOf(ADDED);
    print("data of the new store", "%.2f GB", moved / 1e9);
    print(
        "bytes sent ÷ bytes that stay", "%.2f", (servers.metric(SENT_BYTES) - sentBefore) / moved);
    printLatency("afterwards", balanced, recorder.now());
    printDisks(Math.round(recorder.now() - balanced) + " s later");
  }

  /** Returns the time of the last change of the stores' data. */
  private double recordUntilRest() {
    double begin = recorder.now();
    double changed = begin;
    double busy = begin;
    List<Long> data = dataOfAll();
    while (recorder.now() - Math.max(changed, busy) < REST_SECONDS) {
      recordSecond("the moves end", begin);
      List<Long> before = data;
      data = dataOfAll();
      changed = data.equals(before) ? changed : recorder.now();
      boolean moving = placement.listRegions().join().stream()
          .anyMatch(each -> each.region().peers().size() > ServerProcesses.INITIAL);
      busy = moving ? recorder.now() : busy;
    }
    return changed;
  }

  void drain() {
    double begin = recorder.now();
    recorder.mark(begin, "drain");
    placement
        .admin()
        .changeStore(store(ADDED).orElseThrow(), ChangeStoreRequest.Change.DRAIN)
        .join();
    recordUntil("the store is empty", () -> dataOf(ADDED) == 0);
    print("time of the drain", "%.0f s", recorder.now() - begin);
    printLatency("while draining", begin, recorder.now());
  }

  private void recordUntil(String what, BooleanSupplier condition) {
    double begin = recorder.now();
    while (!condition.getAsBoolean()) {
      recordSecond(what, begin);
    }
  }

  private void recordSecond(String what, double begin) {
    if (recorder.now() - begin > STEP_TIMEOUT_SECONDS) {
      throw new IllegalStateException("an hour was over before " + what);
    }
    recorder.recordSecond();
  }

  private Optional<StoreId> store(int server) {
    return placement.listStores().join().stream()
        .map(StoreStatus::getStore)
        .filter(store -> store.getClientAddress().equals(servers.address(server)))
        .map(store -> new StoreId(store.getStoreId()))
        .findAny();
  }

  private List<Long> dataOfAll() {
    return IntStream.rangeClosed(0, ADDED).mapToObj(this::dataOf).toList();
  }

  /**
   * Returns the bytes in the regions in which a server votes. The stores' own sizes are estimates.
   */
  private long dataOf(int server) {
    Optional<StoreId> store = store(server);
    return placement.listRegions().join().stream()
        .map(Located::region)
        .filter(region -> region.peers().stream()
            .filter(peer -> peer.role() == PeerRole.VOTER)
            .anyMatch(peer -> store.equals(Optional.of(peer.store()))))
        .mapToLong(region -> keys.bytesIn(region.range()))
        .sum();
  }

  private void printDisks(String when) {
    double disk =
        IntStream.range(0, ADDED).mapToLong(recorder::diskBytes).average().orElseThrow();
    double data = IntStream.range(0, ADDED).mapToLong(this::dataOf).average().orElseThrow();
    print(
        "an old store's disk ÷ its data, " + when,
        "%.2f ÷ %.2f GB = %.2f",
        disk / 1e9,
        data / 1e9,
        disk / data);
  }

  private void printLatency(String when, double from, double to) {
    print(
        "client's median and p99 " + when,
        "%.1f; %.0f ms",
        recorder.millis(from, to, 50),
        recorder.millis(from, to, 99));
  }

  /** Prints a row of the Markdown table. */
  @FormatMethod
  static void print(String figure, @FormatString String format, Object... values) {
    System.out.println("| " + figure + " | " + String.format(Locale.ROOT, format, values) + " |");
  }
}
