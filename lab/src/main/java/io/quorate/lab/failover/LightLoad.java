package io.quorate.lab.failover;

import com.google.protobuf.ByteString;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/** Sends gets and puts at a fixed rate, and records them and their events. Thread-safe. */
final class LightLoad {
  static final int KEYS = 120;
  static final String PREFIX = "k/";
  static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int REQUESTS_PER_SECOND = 40;
  private static final int MAX_IN_FLIGHT = 4096;

  /** A client of the servers 1 and 2. The futures have the revision of the response. */
  interface Client {
    CompletableFuture<Long> put(ByteString key, ByteString value);

    CompletableFuture<?> get(ByteString key);

    /** Watches {@link #PREFIX}, and reports the revision of each event. */
    void watch(LongConsumer onEvent);
  }

  private final Client client;
  private final int regions;
  private final ByteString large;
  private final Queue<Figures.Request> ended = new ConcurrentLinkedQueue<>();
  private final Set<Long> pending = ConcurrentHashMap.newKeySet();
  private final Map<Long, Long> events = new ConcurrentHashMap<>();
  private final LoadGenerator generator = new LoadGenerator(MAX_IN_FLIGHT);

  LightLoad(Client client, int regions, int valueBytes) {
    this.client = client;
    this.regions = regions;
    byte[] value = new byte[Math.max(valueBytes, Cell.SMALL_BYTES)];
    new SplittableRandom(1).nextBytes(value);
    this.large = ByteString.copyFrom(value);
  }

  static String key(int number) {
    return String.format(Locale.ROOT, "%s%03d", PREFIX, number);
  }

  /** Returns the first key of each region but the first. */
  static List<String> splitKeys(int regions) {
    return IntStream.range(1, KEYS)
        .filter(key -> regionOf(key, regions) != regionOf(key - 1, regions))
        .mapToObj(LightLoad::key)
        .toList();
  }

  private static int regionOf(int key, int regions) {
    return key * regions / KEYS;
  }

  LightLoad start() {
    client.watch(revision -> events.putIfAbsent(revision, System.nanoTime()));
    generator.start(Schedule.atRate(REQUESTS_PER_SECOND), this::send);
    return this;
  }

  private CompletableFuture<?> send(long number) {
    int chosen = ThreadLocalRandom.current().nextInt(KEYS);
    ByteString key = ByteString.copyFromUtf8(key(chosen));
    boolean put = number % 2 == 0;
    long began = System.nanoTime();
    pending.add(began);
    CompletableFuture<Long> response = put
        ? client.put(key, chosen % 10 == 0 ? large : large.substring(0, Cell.SMALL_BYTES))
        : client.get(key).thenApply(any -> 0L);
    return response.handle((revision, failure) -> {
      ended.add(new Figures.Request(
          put,
          regionOf(chosen, regions),
          began,
          System.nanoTime(),
          failure == null,
          failure == null ? revision : 0));
      return pending.remove(began);
    });
  }

  /** Waits for the requests of a time, evaluates them, and forgets all that have ended. */
  Figures evaluate(long from, long to, double leaseDelay) {
    if (!Waits.untilConfirmed(
        () -> pending.stream().allMatch(began -> began >= to), TIMEOUT.multipliedBy(2))) {
      throw new IllegalStateException("a request has outlived its timeout");
    }
    List<Figures.Request> requests = List.copyOf(ended);
    ended.clear();
    // An event that is still missing then counts with the time until then.
    boolean _ = Waits.untilConfirmed(
        () -> requests.stream()
            .allMatch(request -> request.revision() == 0
                || request.began() < from
                || events.containsKey(request.revision())),
        TIMEOUT);
    long now = System.nanoTime();
    return Figures.of(
        requests, from, to, revision -> events.getOrDefault(revision, now), leaseDelay);
  }

  void stop() throws InterruptedException {
    generator.stop();
  }
}
