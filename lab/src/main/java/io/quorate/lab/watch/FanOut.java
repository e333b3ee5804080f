package io.quorate.lab.watch;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.ProcessCost;
import io.quorate.bench.generator.Schedule;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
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

  /** Spreads consecutive puts over the keys, and so over their regions. */
  private static final int STRIDE = 37;

  /** Delay after the watches are opened, before the idle measurement. */
  private static final long SETTLE_MILLIS = 2_000;

  /**
   * Parameters of a run.
   *
   * @param watchers number of watchers that the writer waits for
   * @param stalled number of additional watchers that never consume their events
   * @param inFlight maximum number of puts that not all watchers have received
   */
  record Parameters(int watchers, int stalled, int inFlight, int valueBytes, Bytes prefix) {}

  private record Delivery(AtomicInteger watchersLeft, CompletableFuture<Boolean> done) {}

  private final WatchTarget target;
  private final Parameters parameters;
  private final List<Long> pids;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Map<Long, Delivery> undelivered = new ConcurrentHashMap<>();
  private final Recorder latency = new Recorder(3);
  private final AtomicLong events = new AtomicLong();

  FanOut(WatchTarget target, Parameters parameters, List<Long> pids) {
    this.target = target;
    this.parameters = parameters;
    this.pids = pids;
  }

  FanOutResult run(Duration warmUp, Duration measured) throws InterruptedException {
    ProcessCost bare = ProcessCost.of(pids);
    long ownBare = ownMemory();
    open();
    Thread.sleep(SETTLE_MILLIS);
    ProcessCost idle = ProcessCost.of(pids);
    long ownIdle = ownMemory();
    LoadGenerator puts =
        new LoadGenerator(parameters.inFlight()).start(Schedule.UNPACED, this::put);
    Thread.sleep(warmUp.toMillis());
    var _ = latency.getIntervalHistogram();
    long eventsBefore = events.get();
    ProcessCost before = ProcessCost.of(pids);
    long startedAt = System.nanoTime();
    Thread.sleep(measured.toMillis());
    long reported = events.get() - eventsBefore;
    double seconds = (System.nanoTime() - startedAt) / 1e9;
    ProcessCost cost = ProcessCost.of(pids).since(before);
    Histogram received = latency.getIntervalHistogram();
    puts.stop();
    // Throws if a watch has ended.
    ended.getNow(null);
    if (reported == 0) {
      throw new IllegalStateException("no event was delivered");
    }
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
  }

  /** Returns the size of the live heap in bytes. */
  private static long ownMemory() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }

  private void open() {
    KeyRange range = KeyRange.prefix(parameters.prefix());
    List<CompletableFuture<?>> opening = new ArrayList<>();
    for (int i = 0; i < parameters.watchers(); i++) {
      opening.add(target
          .watch(i, range, this::onEvent, ended::completeExceptionally)
          .orTimeout(1, TimeUnit.MINUTES));
    }
    for (int i = 0; i < parameters.stalled(); i++) {
      target.stall(i, range);
    }
    opening.forEach(CompletableFuture::join);
  }

  private void onEvent(ByteBuffer value) {
    long number = value.getLong();
    latency.recordValue(Math.max(0, System.nanoTime() - value.getLong()));
    events.incrementAndGet();
    Delivery delivery = undelivered.get(number);
    if (delivery != null && delivery.watchersLeft().decrementAndGet() == 0) {
      delivery.done().complete(true);
    }
  }

  /** The result completes when the put is acknowledged and all watchers have received it. */
  private CompletableFuture<?> put(long number) {
    Delivery delivery =
        new Delivery(new AtomicInteger(parameters.watchers()), new CompletableFuture<>());
    undelivered.put(number, delivery);
    ByteBuffer value = ByteBuffer.allocate(parameters.valueBytes());
    value.putLong(number).putLong(System.nanoTime());
    return target
        .put(
            parameters
                .prefix()
                .concat(Bytes.utf8(String.format(Locale.ROOT, "key-%03d", number * STRIDE % KEYS))),
            Bytes.wrap(value.array()))
        .thenCompose(put -> delivery.done())
        .whenComplete((done, failure) -> undelivered.remove(number));
  }
}
