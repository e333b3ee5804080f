package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.BlockingClient;
import io.quorate.client.RangeResult;
import io.quorate.client.placement.PlacementException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.storage.RegionChecksum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Splits one region repeatedly and merges some parts, while clients write and read without errors. Then compares its replicas. */
class SplitIT {
  private static final Logger LOG = LoggerFactory.getLogger(SplitIT.class);
  private static final int WRITERS = 4;
  private static final int SPLITS = 20;
  private static final int MERGES = 6;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Map<String, String> acknowledged = new ConcurrentSkipListMap<>();
  private final AtomicBoolean over = new AtomicBoolean();
  private final AtomicLong writes = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();

  @Test
  void clientsNoticeNothingOfSplitsAndMerges() throws Exception {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(3).start()) {
      BlockingClient client = cluster.client().blocking();
      ExecutorService loops = Executors.newFixedThreadPool(WRITERS + 1);
      List<Future<?>> running = new ArrayList<>();
      for (int writer = 0; writer < WRITERS; writer++) {
        int number = writer;
        running.add(loops.submit(() -> write(client, number)));
      }
      running.add(loops.submit(() -> readAll(client)));
      Awaitility.await().atMost(TIMEOUT).until(() -> acknowledged.size() > 400);

      List<Long> leaderMillis = new ArrayList<>();
      for (int i = 0; i < SPLITS; i++) {
        leaderMillis.add(splitLargest(cluster));
      }
      for (int i = 0; i < MERGES; i++) {
        mergeIntoLeftNeighbour(cluster, 2 * i + 1);
      }
      long before = writes.get();
      Awaitility.await().atMost(TIMEOUT).until(() -> writes.get() > before + 400);
      over.set(true);
      for (Future<?> loop : running) {
        loop.get(60, TimeUnit.SECONDS);
      }
      loops.shutdown();

      LOG.info(
          "{} splits; millis to the new leader {}; slowest write {} ms",
          SPLITS,
          leaderMillis,
          slowestNanos.get() / 1_000_000);
      // A new region must start an election immediately. Otherwise even the fastest one would have
      // no leader before the election timeout of one second.
      assertThat(leaderMillis.stream().min(Long::compare).orElseThrow()).isLessThan(1000);
      acknowledged.forEach((key, value) ->
          assertThat(client.get(Bytes.utf8(key)).orElseThrow().value().toUtf8()).isEqualTo(value));
      rangesTile(cluster);
      replicasAreEqual(cluster);
    }
  }

  private void write(BlockingClient client, int writer) {
    for (int i = 0; !over.get(); i++) {
      // Distributes the writes over the keyspace, and overwrites some keys.
      String key = String.format("k%03d/%d", (i * 37) % 500, writer);
      long startedAt = System.nanoTime();
      client.put(Bytes.utf8(key), Bytes.utf8("v" + i));
      slowestNanos.accumulateAndGet(System.nanoTime() - startedAt, Math::max);
      acknowledged.put(key, "v" + i);
      writes.incrementAndGet();
    }
  }

  /** Checks that a range contains all keys acknowledged before its start, and each key once in order, during splits. */
  private void readAll(BlockingClient client) {
    while (!over.get()) {
      List<String> known = List.copyOf(acknowledged.keySet());
      RangeResult all = client.range(KeyRange.ALL);
      List<String> found = all.kvs().stream().map(kv -> kv.key().toUtf8()).toList();
      Set<String> distinct = Set.copyOf(found);
      assertThat(found).isSorted().hasSameSizeAs(distinct);
      assertThat(known.stream().filter(key -> !distinct.contains(key))).isEmpty();
    }
  }

  private static List<StoreEngine> engines(EmbeddedCluster cluster) {
    return IntStream.rangeClosed(1, 3)
        .mapToObj(store -> Engines.of(cluster, store))
        .toList();
  }

  private static List<RegionHost> leaders(EmbeddedCluster cluster) {
    return new Disturbance(cluster).leaders();
  }

  /** Splits the region with the most keys in the middle. Returns the time until the new region had a leader. */
  private long splitLargest(EmbeddedCluster cluster) {
    KeyRange largest = leaders(cluster).stream()
        .map(RegionHost::descriptor)
        .max(Comparator.comparingLong(this::keysIn))
        .orElseThrow()
        .range();
    List<Bytes> keys = acknowledged.keySet().stream()
        .map(Bytes::utf8)
        .filter(largest::contains)
        .toList();
    Bytes middle = keys.get(keys.size() / 2);
    long startedAt = System.nanoTime();
    new Disturbance(cluster).split(middle);
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .atMost(TIMEOUT)
        .until(() -> leaders(cluster).stream()
            .anyMatch(region -> region.descriptor().range().end().equals(middle)));
    return (System.nanoTime() - startedAt) / 1_000_000;
  }

  private static List<RegionId> regionIds(EmbeddedCluster cluster) {
    return cluster.client().placement().lookup(KeyRange.ALL, 0).join().regions().stream()
        .map(located -> located.region().id())
        .toList();
  }

  /** PD refuses the request while one of the regions is busy, and may abort the merge. */
  private static void mergeIntoLeftNeighbour(EmbeddedCluster cluster, int position) {
    RegionId right = Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> regionIds(cluster), ids -> ids.size() == leaders(cluster).size())
        .get(position);
    Awaitility.await()
        .atMost(TIMEOUT)
        .ignoreExceptionsMatching(failure -> failure.getCause() instanceof PlacementException)
        .until(() -> {
          if (!regionIds(cluster).contains(right)) {
            return true;
          }
          cluster.client().placement().admin().merge(Optional.empty(), right).join();
          return false;
        });
  }

  private long keysIn(RegionDescriptor region) {
    return acknowledged.keySet().stream()
        .filter(key -> region.range().contains(Bytes.utf8(key)))
        .count();
  }

  private static void rangesTile(EmbeddedCluster cluster) {
    for (StoreEngine engine : engines(cluster)) {
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> engine.regions().size() == 1 + SPLITS - MERGES);
      Bytes at = Bytes.EMPTY;
      List<RegionDescriptor> regions = engine.regions().stream()
          .map(RegionHost::descriptor)
          .sorted(Comparator.comparing(region -> region.range().start()))
          .toList();
      for (RegionDescriptor region : regions) {
        assertThat(region.range().start()).isEqualTo(at);
        at = region.range().end();
      }
      assertThat(at).isEqualTo(Bytes.EMPTY);
    }
  }

  private static void replicasAreEqual(EmbeddedCluster cluster) {
    long versions = 0;
    for (RegionHost one : engines(cluster).get(0).regions()) {
      RegionChecksum.Sum sum =
          new Disturbance(cluster).sum(one.descriptor().range().start());
      versions += sum.count();
      RegionId id = one.descriptor().id();
      for (StoreEngine engine : engines(cluster)) {
        RegionHost replica = engine.region(id).orElseThrow();
        Awaitility.await()
            .atMost(TIMEOUT)
            .until(() -> replica.lastCheck().filter(check -> check.agrees(sum)).isPresent());
        assertThat(replica.failure()).isEmpty();
      }
    }
    assertThat(versions).isGreaterThan(800);
  }
}
