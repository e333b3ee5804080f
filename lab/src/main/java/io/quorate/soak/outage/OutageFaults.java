package io.quorate.soak.outage;

import io.quorate.soak.fault.ConnectionSilencer;
import io.quorate.soak.fault.DiskFiller;
import io.quorate.soak.fault.TcpConnection;
import io.quorate.soak.load.RepeatedSteps;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Silences connections and fills disks until it is stopped. Only one disk is full at a time. Owned
 * by one thread.
 */
final class OutageFaults {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final List<Map.Entry<String, DiskFiller>> disks;
  private final ConnectionSilencer silencer;
  private final OutageSoakLoop.Pace pace;
  private final Consumer<String> log;
  private final Random random;
  private final RepeatedSteps steps = new RepeatedSteps();
  private final List<Silenced> silenced = new ArrayList<>();
  private final Queue<long[]> full = new ConcurrentLinkedQueue<>();
  private int silences;

  private record Silenced(TcpConnection connection, long until) {}

  /**
   * Starts the threads.
   *
   * @param disks file systems to fill, by store name
   * @param log receives one line per fault
   */
  OutageFaults(
      Map<String, DiskFiller> disks,
      ConnectionSilencer silencer,
      OutageSoakLoop.Pace pace,
      long seed,
      Consumer<String> log) {
    this.disks = disks.entrySet().stream().sorted(Map.Entry.comparingByKey()).toList();
    this.silencer = silencer;
    this.pace = pace;
    this.log = log;
    this.random = new Random(seed);
    steps.start("silent-connections", POLL_INTERVAL, iteration -> silence());
    steps.start("full-disks", Duration.ZERO, iteration -> fill());
  }

  private void silence() {
    silencer.silenceOne().ifPresent(connection -> {
      silences++;
      report("connection silenced, " + connection);
      silenced.add(new Silenced(connection, System.nanoTime() + pace.silence().toNanos()));
    });
    steps.park(pace.silencePause());
    restoreUntil(System.nanoTime());
  }

  private void restoreUntil(long now) {
    silenced.removeIf(each -> {
      boolean over = each.until() - now <= 0;
      if (over) {
        silencer.restore(each.connection());
      }
      return over;
    });
  }

  private void fill() {
    steps.park(pace.full());
    Map.Entry<String, DiskFiller> disk = disks.get(random.nextInt(disks.size()));
    long startedAt = System.nanoTime();
    report("disk filled, store=" + disk.getKey());
    try {
      disk.getValue().fill();
      steps.park(pace.full());
    } finally {
      disk.getValue().restore();
      full.add(new long[] {startedAt, System.nanoTime()});
      report("disk has free space again, store=" + disk.getKey());
    }
  }

  private void report(String event) {
    log.accept(Instant.now() + " " + event);
  }

  /** Stops the faults and reverts all of them. */
  void stop() {
    steps.stop();
    restoreUntil(Long.MAX_VALUE / 2 + System.nanoTime());
  }

  /** Returns start and end of each period with a full disk, in monotonic nanoseconds. */
  List<long[]> fullDisks() {
    return List.copyOf(full);
  }

  int silences() {
    return silences;
  }

  List<String> failures() {
    return steps.failures();
  }
}
