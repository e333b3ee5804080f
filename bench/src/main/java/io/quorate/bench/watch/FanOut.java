package io.quorate.bench.watch;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.ProcessCost;
import io.quorate.bench.generator.Schedule;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * One run with many watchers of a prefix. The writer sends the next put when all watchers have
 * received an earlier one. Used once. Not thread-safe.
 */
final class FanOut {
  /** Each value starts with the number of the put and the time when it was sent. */
  static final int HEAD_BYTES = 2 * Long.BYTES;

  private static final int KEYS = 1000;
  /** Delay after the watches are opened, before the idle measurement. */
  private static final long SETTLE_MILLIS = 2_000;

  /**
   * Parameters of a run.
   *
   * @param watchers number of watchers that the writer waits for
   * @param stalled number of additional watchers that never consume their events
   * @param inFlight maximum number of puts that not all watchers have received
   */
  record Parameters(
      int watchers, int stalled, int inFlight, int valueBytes, WatchOptions options) {}

  private record Delivery(AtomicInteger watchersLeft, CompletableFuture<Boolean> done) {}

  private final QuorateClient writer;
  private final List<QuorateClient> clients;
  private final Parameters parameters;
  private final List<Long> pids;
  private final Bytes prefix =
      Bytes.utf8("bench-watch/" + Long.toHexString(System.nanoTime()) + "/");
  private final Map<Long, Delivery> undelivered = new ConcurrentHashMap<>();
  private final Recorder latency = new Recorder(3);
  private final AtomicLong events = new AtomicLong();

  FanOut(
      QuorateClient writer, List<QuorateClient> clients, Parameters parameters, List<Long> pids) {
    this.writer = writer;
    this.clients = clients;
    this.parameters = parameters;
    this.pids = pids;
  }

  FanOutResult run(Duration warmUp, Duration measured) throws InterruptedException {
    ProcessCost bare = ProcessCost.of(pids);
    long ownBare = ownMemory();
    List<Watch> watches = new ArrayList<>();
    try {
      open(watches);
      Thread.sleep(SETTLE_MILLIS);
      ProcessCost idle = ProcessCost.of(pids);
      long ownIdle = ownMemory();
      LoadGenerator puts =
          new LoadGenerator(parameters.inFlight()).start(Schedule.UNPACED, this::put);
      Thread.sleep(warmUp.toMillis());
      Histogram unused = latency.getIntervalHistogram();
      long eventsBefore = events.get();
      ProcessCost before = ProcessCost.of(pids);
      long startedAt = System.nanoTime();
      Thread.sleep(measured.toMillis());
      long reported = events.get() - eventsBefore;
      double seconds = (System.nanoTime() - startedAt) / 1e9;
      ProcessCost cost = ProcessCost.of(pids).since(before);
      Histogram received = latency.getIntervalHistogram();
      puts.stop();
      return new FanOutResult(
          parameters.watchers(),
          parameters.inFlight(),
          reported,
          puts.errors(),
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
      Delivery delivery = undelivered.get(number);
      if (delivery != null && delivery.watchersLeft().decrementAndGet() == 0) {
        delivery.done().complete(true);
      }
    }
  }

  /** The result completes when the put is acknowledged and all watchers have received it. */
  private CompletableFuture<?> put(long number) {
    Delivery delivery =
        new Delivery(new AtomicInteger(parameters.watchers()), new CompletableFuture<>());
    undelivered.put(number, delivery);
    ByteBuffer value = ByteBuffer.allocate(parameters.valueBytes());
    value.putLong(number).putLong(System.nanoTime());
    return writer
        .put(prefix.concat(Bytes.utf8("key-" + number % KEYS)), Bytes.wrap(value.array()))
        .thenCompose(put -> delivery.done())
        .whenComplete((done, failure) -> undelivered.remove(number));
  }
}
