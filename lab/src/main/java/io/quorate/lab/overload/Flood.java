package io.quorate.lab.overload;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import io.quorate.client.QuorateClient;
import java.time.Duration;

/** Sends one kind of request from the calling thread. Not thread-safe. */
final class Flood {
  /** Requests in flight while the capacity is measured. */
  static final int CLOSED_LOOP = 256;

  /** Limits the memory of the benchmark. Requests above it count as not offered. */
  private static final int MAX_OUTSTANDING = 100_000;

  /**
   * An open loop sends in bursts, since a wake-up for each request would take processor time from
   * the servers.
   */
  private static final long BURST_NANOS = 500_000;

  /**
   * Requests per second in the second half of a run, when the queues are full.
   *
   * @param cores processor time of this process per second, which servers on the same machine lack
   */
  record Rates(double offered, double succeeded, double cores) {}

  private final QuorateClient client;
  private final RequestKind kind;
  private final LoadGenerator closed = new LoadGenerator(CLOSED_LOOP);
  private final LoadGenerator open = new LoadGenerator(MAX_OUTSTANDING);
  private long sent;

  Flood(QuorateClient client, RequestKind kind) {
    this.client = client;
    this.kind = kind;
  }

  /** Sends a request whenever one has ended. */
  Rates closedLoop(Duration time) throws InterruptedException {
    return run(closed, Schedule.UNPACED, time);
  }

  /** Sends requests at a fixed rate, however many are waiting. */
  Rates openLoop(Duration time, double perSecond) throws InterruptedException {
    Schedule even = Schedule.atRate(perSecond);
    return run(open, (number, now) -> even.due(number, now) / BURST_NANOS * BURST_NANOS, time);
  }

  private Rates run(LoadGenerator load, Schedule schedule, Duration time)
      throws InterruptedException {
    Schedule half = schedule.limit(time.dividedBy(2));
    load.send(half, (number, due) -> kind.send(client, sent++));
    long began = System.nanoTime();
    long processorBefore = processorNanos();
    long sentBefore = sent;
    long succeededBefore = load.successes();
    load.send(half, (number, due) -> kind.send(client, sent++));
    double seconds = (System.nanoTime() - began) / 1e9;
    return new Rates(
        (sent - sentBefore) / seconds,
        (load.successes() - succeededBefore) / seconds,
        (processorNanos() - processorBefore) / 1e9 / seconds);
  }

  private static long processorNanos() {
    return ProcessHandle.current()
        .info()
        .totalCpuDuration()
        .orElse(Duration.ZERO)
        .toNanos();
  }

  /** Waits until all requests have ended. */
  void drain() throws InterruptedException {
    closed.drain();
    open.drain();
  }
}
