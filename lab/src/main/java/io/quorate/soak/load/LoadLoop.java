package io.quorate.soak.load;

import io.quorate.client.ClientConfig;
import io.quorate.client.KeyValue;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.model.Bytes;
import io.quorate.proto.RefusalCode;
import io.quorate.soak.check.Op;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Clients that write and read continuously and record their operations and results. Owned by one
 * round. Each thread uses only one region, so an unavailable region does not block the load on the
 * others. One more thread reads all regions at one revision.
 */
public final class LoadLoop implements AutoCloseable {
  private static final Duration REQUEST = Duration.ofSeconds(10);
  private static final Duration ATTEMPT = Duration.ofMillis(1500);
  private static final double PUTS = 0.6;

  private final LoadKeys keys;
  private final AtomicLong nextValue;
  private final Duration pause;
  private final QuorateClient client;
  private final RepeatedSteps steps = new RepeatedSteps();
  private final Queue<List<Op>> recorded = new ConcurrentLinkedQueue<>();
  private final Queue<Op> outOfSpace = new ConcurrentLinkedQueue<>();
  private final AtomicLong failedReads = new AtomicLong();
  private final AtomicLongArray newestBegunOfAcked;

  /**
   * Starts the threads.
   *
   * @param nextValue provides values that were never put before
   * @param threadCount number of threads that write and read. They are distributed evenly over the
   *     regions.
   * @param pause pause of each thread between two requests
   */
  public LoadLoop(
      String pdAddresses,
      LoadKeys keys,
      AtomicLong nextValue,
      int threadCount,
      Duration pause,
      long seed) {
    this.keys = keys;
    this.nextValue = nextValue;
    this.pause = pause;
    this.newestBegunOfAcked = new AtomicLongArray(keys.count());
    for (int key = 0; key < keys.count(); key++) {
      newestBegunOfAcked.set(key, Long.MIN_VALUE);
    }
    this.client = QuorateClient.open(ClientConfig.of(pdAddresses).withTimeouts(REQUEST, ATTEMPT));
    SplittableRandom seeds = new SplittableRandom(seed);
    for (int number = 0; number < threadCount; number++) {
      int region = number % keys.regions();
      SplittableRandom random = seeds.split();
      start("load-" + number, ops -> step(ops, region, random));
    }
    start("load-snapshots", this::snapshot);
  }

  private void start(String name, Consumer<List<Op>> step) {
    List<Op> ops = new ArrayList<>();
    recorded.add(ops);
    steps.start(name, pause, iteration -> step.accept(ops));
  }

  private void step(List<Op> ops, int region, SplittableRandom random) {
    int key = keys.key(region, random.nextInt(keys.keysPerRegion()));
    if (random.nextDouble() < PUTS) {
      put(ops, key);
    } else {
      get(ops, key);
    }
  }

  private void put(List<Op> ops, int key) {
    long value = nextValue.getAndIncrement();
    long startedAt = System.nanoTime();
    try {
      long revision = client.blocking().put(keys.bytes(key), keys.value(value)).revision();
      ops.add(Op.put(key, value, revision, startedAt, System.nanoTime()));
      newestBegunOfAcked.accumulateAndGet(key, startedAt, Math::max);
    } catch (OutcomeUnknownException e) {
      ops.add(Op.unknown(key, value, startedAt));
    } catch (QuorateException e) {
      Op refused = Op.refused(key, value, startedAt, System.nanoTime());
      ops.add(refused);
      if (e instanceof RefusedException cause && cause.code() == RefusalCode.NO_SPACE) {
        outOfSpace.add(refused);
      }
    }
  }

  private void get(List<Op> ops, int key) {
    long startedAt = System.nanoTime();
    try {
      ops.add(client
          .blocking()
          .get(keys.bytes(key))
          .map(kv -> read(key, kv, startedAt, System.nanoTime()))
          .orElseGet(() -> Op.read(key, 0, 0, 0, startedAt, System.nanoTime())));
    } catch (QuorateException e) {
      failedReads.incrementAndGet();
    }
  }

  private void snapshot(List<Op> ops) {
    try {
      ops.addAll(readAll(client, keys));
    } catch (QuorateException e) {
      failedReads.incrementAndGet();
    }
  }

  static Op read(int key, KeyValue kv, long startedAt, long ended) {
    return Op.read(
        key,
        LoadKeys.parseValue(kv.value().toUtf8()),
        kv.modRevision(),
        kv.version(),
        startedAt,
        ended);
  }

  /** Reads all keys in one range over all regions, with a client of its own. */
  public static List<Op> readAll(ClientConfig config, LoadKeys keys) {
    try (QuorateClient client = QuorateClient.open(config)) {
      return readAll(client, keys);
    }
  }

  private static List<Op> readAll(QuorateClient client, LoadKeys keys) {
    long startedAt = System.nanoTime();
    RangeResult range = client.blocking().range(keys.whole());
    long ended = System.nanoTime();
    Map<Integer, Op> shown = new HashMap<>();
    for (KeyValue kv : range.kvs()) {
      int key = keys.number(kv.key());
      shown.put(key, read(key, kv, startedAt, ended));
    }
    List<Op> reads = new ArrayList<>();
    for (int key = 0; key < keys.count(); key++) {
      Op read = shown.getOrDefault(key, Op.read(key, 0, 0, 0, startedAt, ended));
      reads.add(read.at(range.revision()));
    }
    return reads;
  }

  /** Returns whether every region has acknowledged a put that started after that time. */
  public boolean everyRegionServedSince(long nanos) {
    return IntStream.range(0, keys.count())
            .filter(key -> newestBegunOfAcked.get(key) >= nanos)
            .map(keys::region)
            .distinct()
            .count()
        == keys.regions();
  }

  /** Returns the keys without an acknowledged put that started after that time. */
  public List<Bytes> keysNotWrittenSince(long nanos) {
    return IntStream.range(0, keys.count())
        .filter(key -> newestBegunOfAcked.get(key) < nanos)
        .mapToObj(keys::bytes)
        .toList();
  }

  /** Returns the number of failed reads. They are not violations, but they prove nothing. */
  public long failedReads() {
    return failedReads.get();
  }

  /** Returns the puts that were rejected because the disk of a store was full. */
  public List<Op> outOfSpace() {
    return List.copyOf(outOfSpace);
  }

  /** Returns failures that a client must never see. */
  public List<String> unexpected() {
    return steps.failures();
  }

  /** Stops the threads after their current requests, and returns all operations. */
  public List<Op> stop() {
    steps.stop();
    return recorded.stream().flatMap(List::stream).toList();
  }

  @Override
  public void close() {
    steps.cancel();
    client.close();
  }
}
