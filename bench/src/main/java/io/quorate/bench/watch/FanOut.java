package io.quorate.bench.watch;

import io.quorate.bench.load.ProcessCost;
import io.quorate.client.QuorateClient;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * One run with many watchers of a prefix. The writer sends the next put when all watchers have received an earlier one.
 * Used once. Not thread-safe.
 */
final class FanOut {
  /** Each value starts with the number of the put and the time when it was sent. */
  static final int HEAD_BYTES = 2 * Long.BYTES;

  private static final int KEYS = 1000;
  private static final long POLL_NANOS = 10_000_000;
  /** Delay after the watches are opened, before the idle measurement. */
  private static final long SETTLE_NANOS = 2_000_000_000L;

  /**
   * Parameters of a run.
   *
   * @param watchers number of watchers that the writer waits for
   * @param stalled number of additional watchers that never consume their events
   * @param inFlight maximum number of puts that not all watchers have received
   */
  record Parameters(
      int watchers, int stalled, int inFlight, int valueBytes, WatchOptions options) {}

  private final QuorateClient writer;
  private final List<QuorateClient> clients;
  private final Parameters parameters;
  private final List<Long> pids;
  private final Bytes prefix =
      Bytes.utf8("bench-watch/" + Long.toHexString(System.nanoTime()) + "/");
  private final Map<Long, AtomicInteger> undelivered = new ConcurrentHashMap<>();
  private final Semaphore permits;
  private final Recorder latency = new Recorder(3);
  private final AtomicLong events = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private volatile boolean over;

  FanOut(
      QuorateClient writer, List<QuorateClient> clients, Parameters parameters, List<Long> pids) {
    this.writer = writer;
    this.clients = clients;
    this.parameters = parameters;
    this.pids = pids;
    this.permits = new Semaphore(parameters.inFlight());
  }

  FanOutResult run(Duration warmUp, Duration measured) throws InterruptedException {
    ProcessCost bare = ProcessCost.of(pids);
    long ownBare = ownMemory();
    List<Watch> watches = new ArrayList<>();
    try {
      open(watches);
      LockSupport.parkNanos(SETTLE_NANOS);
      ProcessCost idle = ProcessCost.of(pids);
      long ownIdle = ownMemory();
      Thread putting = new Thread(this::put, "bench-writer");
      putting.start();
      park(warmUp);
      Histogram unused = latency.getIntervalHistogram();
      long eventsBefore = events.get();
      ProcessCost before = ProcessCost.of(pids);
      long startedAt = System.nanoTime();
      park(measured);
      long reported = events.get() - eventsBefore;
      double seconds = (System.nanoTime() - startedAt) / 1e9;
      ProcessCost cost = ProcessCost.of(pids).since(before);
      Histogram received = latency.getIntervalHistogram();
      over = true;
      putting.join();
      return new FanOutResult(
          parameters.watchers(),
          parameters.inFlight(),
          reported,
          failed.get(),
          seconds,
          received,
          cost,
          (idle.residentBytes() - bare.residentBytes()) / parameters.watchers(),
          (ownIdle - ownBare) / parameters.watchers());
    } finally {
      watches.forEach(Watch::close);
    }
  }

  /** Returns the size of the live heap in bytes. */
  private static long ownMemory() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }

  private void open(List<Watch> watches) {
    KeyRange range = KeyRange.prefix(prefix);
    for (int i = 0; i < parameters.watchers(); i++) {
      watches.add(
          clients.get(i % clients.size()).watch(range, parameters.options(), this::onUpdate));
    }
    for (int i = 0; i < parameters.stalled(); i++) {
      watches.add(clients
          .get(i % clients.size())
          .watch(range, parameters.options(), update -> {}, /* demand= */ 1)
          .watch());
    }
    watches.forEach(watch -> watch.started().join());
  }

  private void onUpdate(WatchUpdate update) {
    long now = System.nanoTime();
    for (WatchEvent event : update.events()) {
      ByteBuffer head = event.kv().value().asReadOnlyBuffer();
      long number = head.getLong();
      latency.recordValue(Math.max(0, now - head.getLong()));
      events.incrementAndGet();
      AtomicInteger left = undelivered.get(number);
      if (left != null && left.decrementAndGet() == 0) {
        undelivered.remove(number);
        permits.release();
      }
    }
  }

  private void put() {
    for (long number = 0; !over; number++) {
      try {
        if (!permits.tryAcquire(1, java.util.concurrent.TimeUnit.SECONDS)) {
          number--;
          continue;
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
      long own = number;
      undelivered.put(own, new AtomicInteger(parameters.watchers()));
      ByteBuffer value = ByteBuffer.allocate(parameters.valueBytes());
      value.putLong(own).putLong(System.nanoTime());
      Bytes key = prefix.concat(Bytes.utf8("key-" + own % KEYS));
      var unused = writer.put(key, Bytes.wrap(value.array())).whenComplete((done, failure) -> {
        if (failure != null) {
          failed.incrementAndGet();
          if (undelivered.remove(own) != null) {
            permits.release();
          }
        }
      });
    }
  }

  private static void park(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    while (end - System.nanoTime() > 0) {
      LockSupport.parkNanos(Math.min(POLL_NANOS, Math.max(1, end - System.nanoTime())));
    }
  }
}
