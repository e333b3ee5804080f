package io.quorate.lab.multiraft;

import io.quorate.bench.generator.ProcessCost;
import io.quorate.concurrent.Futures;
import io.quorate.raft.ReplicatedLog;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Cost of N Raft groups of three replicas in one JVM, from one measurement.
 *
 * @param groups number of groups
 * @param startSeconds time to create and start all groups
 * @param electSeconds time from the last start until each group has a leader
 * @param threads number of threads of the idle JVM
 * @param residentMegabytes resident memory of the idle JVM
 * @param idleCpuPercent CPU usage of the idle JVM in percent of one core, for all three hosts
 * @param writesPerSecond synced writes per second over all groups; 0 if not measured
 */
public record GroupCost(
    int groups,
    double startSeconds,
    double electSeconds,
    int threads,
    long residentMegabytes,
    double idleCpuPercent,
    double writesPerSecond) {
  private static final int PAYLOAD_BYTES = 256;
  private static final long POLL_MILLIS = 20;

  /**
   * Parameters of a measurement.
   *
   * @param election election timeout
   * @param electionTimeout maximum time to wait for all leaders
   * @param idle how long to measure the idle groups
   * @param writing how long to measure writes, after a warm-up of the same length; zero: no writes
   * @param inFlight number of concurrent proposals over all groups
   */
  public record Plan(
      Duration election, Duration electionTimeout, Duration idle, Duration writing, int inFlight) {}

  /** Measures in this JVM. Memory and threads are only accurate for the first call in a JVM. */
  public static GroupCost measure(int groups, Path folder, Plan plan) throws Exception {
    try (RaftTrio trio = new RaftTrio(folder, plan.election())) {
      long start = System.nanoTime();
      trio.start(groups);
      double startSeconds = secondsSince(start);
      long started = System.nanoTime();
      List<ReplicatedLog<Long>> leaders = awaitLeaders(trio, plan.electionTimeout());
      double electSeconds = secondsSince(started);
      // Collect garbage from the start, which idle groups do not use.
      System.gc();
      Thread.sleep(plan.idle().toMillis() / 2);
      List<Long> self = List.of(ProcessHandle.current().pid());
      ProcessCost before = ProcessCost.of(self);
      long idleStart = System.nanoTime();
      Thread.sleep(plan.idle().toMillis());
      ProcessCost idle = ProcessCost.of(self).since(before);
      double idlePercent = idle.cpuMillis() / 10.0 / secondsSince(idleStart);
      int threads = ManagementFactory.getThreadMXBean().getThreadCount();
      double writes = plan.writing().isZero() ? 0 : write(leaders, plan);
      return new GroupCost(
          groups,
          startSeconds,
          electSeconds,
          threads,
          idle.residentBytes() >> 20,
          idlePercent,
          writes);
    }
  }

  private static List<ReplicatedLog<Long>> awaitLeaders(RaftTrio trio, Duration timeout)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      List<Optional<ReplicatedLog<Long>>> leaders = trio.leaders();
      if (leaders.stream().allMatch(Optional::isPresent)) {
        return leaders.stream().map(Optional::orElseThrow).toList();
      }
      if (System.nanoTime() > deadline) {
        long missing = leaders.stream().filter(Optional::isEmpty).count();
        throw new IllegalStateException(
            missing + " of " + leaders.size() + " groups have no leader after " + timeout);
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private static double write(List<ReplicatedLog<Long>> leaders, Plan plan)
      throws InterruptedException {
    AtomicLong done = new AtomicLong();
    AtomicLong until = new AtomicLong(Long.MAX_VALUE);
    CountDownLatch writers = new CountDownLatch(plan.inFlight());
    byte[] payload = new byte[PAYLOAD_BYTES];
    for (int i = 0; i < plan.inFlight(); i++) {
      keepWriting(leaders.get(i % leaders.size()), payload, done, until, writers);
    }
    Thread.sleep(plan.writing().toMillis());
    long before = done.get();
    long start = System.nanoTime();
    Thread.sleep(plan.writing().toMillis());
    double rate = (done.get() - before) / secondsSince(start);
    until.set(System.nanoTime());
    if (!writers.await(30, TimeUnit.SECONDS)) {
      throw new IllegalStateException(writers.getCount() + " proposals have no response");
    }
    return rate;
  }

  private static void keepWriting(
      ReplicatedLog<Long> log,
      byte[] payload,
      AtomicLong done,
      AtomicLong until,
      CountDownLatch writers) {
    if (System.nanoTime() - until.get() >= 0 && until.get() != Long.MAX_VALUE) {
      writers.countDown();
      return;
    }
    Futures.ignore(log.propose(payload, log.leadership().term()).handle((index, failure) -> {
      if (failure == null) {
        done.incrementAndGet();
        keepWriting(log, payload, done, until, writers);
      } else {
        // After a change of leader this writer ends, which lowers the measured rate.
        writers.countDown();
      }
      return index;
    }));
  }

  private static double secondsSince(long start) {
    return (System.nanoTime() - start) / 1e9;
  }
}
