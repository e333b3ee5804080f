package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.client.AppendResult;
import io.quorate.client.BlockingClient;
import io.quorate.client.BlockingWatch;
import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.txn.Committed;
import io.quorate.client.typed.PrefixClient;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.embedded.junit.WithQuorate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.SequentialKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/**
 * Uses times to live, counters, appends and bulk operations on a cluster whose regions change and
 * whose stores die.
 */
@WithQuorate(
    stores = 3,
    splitKeys = {"b", "m", "t"})
class KeyOperationsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Bytes VALUE = Bytes.utf8("v");

  private final EmbeddedCluster cluster;
  private final QuorateClient client;
  private final BlockingClient kv;

  KeyOperationsIT(EmbeddedCluster cluster) {
    this.cluster = cluster;
    this.client = cluster.client();
    this.kv = client.blocking();
    // Waits until the new cluster has raised its feature level.
    kv.add(text("tests"), 1);
  }

  private static Bytes text(String text) {
    return Bytes.utf8(text);
  }

  private long number(Bytes key) {
    return Long.parseLong(kv.get(key).orElseThrow().value().toUtf8());
  }

  private void killLeaderOf(Bytes key, Runnable meanwhile) {
    int store = (int)
        new Disturbance(cluster).leaderOf(key).leader().orElseThrow().store().value();
    cluster.killStore(store);
    meanwhile.run();
    cluster.startStore(store);
  }

  /** Merges the region that starts at a key into its left neighbour. */
  private void merge(Bytes start) {
    Disturbance regions = new Disturbance(cluster);
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptions()
        .until(() -> {
          RegionDescriptor right = regions.leaderOf(start).descriptor();
          if (right.range().start().equals(start)) {
            var _ =
                client.placement().admin().merge(Optional.empty(), right.id()).join();
            return false;
          }
          return true;
        });
  }

  @Test
  void eachKeyExpiresOnceAndNeverEarly() {
    Map<Bytes, Long> due = new HashMap<>();
    try (BlockingWatch watch = kv.watch(KeyRange.prefix(text("ttl/")), WatchOptions.DEFAULT)) {
      for (int i = 0; i < 100; i++) {
        Duration ttl = Duration.ofMillis(1 + 40L * i);
        due.put(text("ttl/" + i), System.nanoTime() + ttl.toNanos());
        kv.put(text("ttl/" + i), VALUE, ttl);
      }
      kv.put(text("ttl/kept"), VALUE, Duration.ofSeconds(3));
      kv.put(text("ttl/kept"), VALUE);
      kv.put(text("ttl/long"), VALUE, Duration.ofDays(400));
      due.put(text("ttl/txn"), System.nanoTime() + TimeUnit.SECONDS.toNanos(3));
      kv.transact(tx -> {
        tx.put(text("ttl/txn"), VALUE, Duration.ofSeconds(3));
        tx.put(text("a/txn"), VALUE);
        return 0;
      });
      CompletableFuture<Void> faults = CompletableFuture.runAsync(
          () -> {
            new Disturbance(cluster).split(text("ttl/7"));
            killLeaderOf(text("ttl/9"), () -> {});
          },
          Thread.ofPlatform().daemon()::start);
      while (!due.isEmpty()) {
        for (WatchEvent event : watch.poll(TIMEOUT).orElseThrow().events()) {
          if (event.type() == WatchEvent.Type.DELETE) {
            assertThat(due.remove(event.key()))
                .as("%s", event)
                .isNotNull()
                .isLessThanOrEqualTo(System.nanoTime());
          }
        }
      }
      faults.join();
    }
    assertThat(kv.range(KeyRange.prefix(text("ttl/"))).kvs())
        .extracting(KeyValue::key, KeyValue::ttlMillis)
        .containsExactly(
            tuple(text("ttl/kept"), 0L),
            tuple(text("ttl/long"), Duration.ofDays(400).toMillis()));
  }

  @Test
  void countersAndAppendsAreExactDuringKillsSplitsAndMerges() throws Exception {
    Bytes counter = text("count/plain");
    Bytes log = text("log/");
    Set<Long> sums = ConcurrentHashMap.newKeySet();
    Map<Bytes, Bytes> appended = new ConcurrentHashMap<>();
    AtomicInteger transactions = new AtomicInteger();
    AtomicBoolean done = new AtomicBoolean();
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<?>> clients = new ArrayList<>();
    try (QuorateClient patient =
        QuorateClient.open(client.config().withTimeouts(TIMEOUT, Duration.ofSeconds(1)))) {
      BlockingClient own = patient.blocking();
      for (int i = 0; i < 6; i++) {
        int kind = i % 3;
        clients.add(threads.submit(() -> {
          while (!done.get()) {
            Bytes id = text(UUID.randomUUID().toString());
            if (kind == 0) {
              assertThat(sums.add(own.add(counter, 1).value())).isTrue();
            } else if (kind == 1) {
              appended.put(own.append(log, id).key(), id);
            } else {
              Committed<?> committed = own.transact(tx -> {
                tx.add(text("a/in transactions"), 1);
                tx.add(text("z/in transactions"), -1);
                tx.append(log, id);
                return id;
              });
              appended.put(SequentialKeys.of(log, committed.revision()), id);
              transactions.incrementAndGet();
            }
          }
        }));
      }
      Runnable progress = () -> {
        int wanted = transactions.get() + 5;
        Awaitility.await()
            .atMost(TIMEOUT)
            .until(() -> transactions.get() >= wanted || clients.stream().anyMatch(Future::isDone));
      };
      progress.run();
      new Disturbance(cluster).split(counter);
      // The sequence passes this key soon.
      new Disturbance(cluster).split(SequentialKeys.of(log, kv.snapshot().revision() + 500));
      killLeaderOf(SequentialKeys.of(log, Long.MAX_VALUE), progress);
      merge(counter);
      killLeaderOf(counter, progress);
      done.set(true);
      for (Future<?> each : clients) {
        each.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
    } finally {
      done.set(true);
      threads.shutdown();
    }
    assertThat(number(counter)).isEqualTo(sums.size());
    assertThat(number(text("a/in transactions"))).isEqualTo(transactions.get());
    assertThat(number(text("z/in transactions"))).isEqualTo(-transactions.get());
    assertThat(kv.range(SequentialKeys.after(log, 0)).kvs())
        .hasSize(appended.size())
        .allMatch(entry -> entry.key().equals(SequentialKeys.of(log, entry.modRevision()))
            && entry.value().equals(appended.get(entry.key())));
  }

  @Test
  void aFunctionRunsAgainOnlyForKeysThatItRead() {
    for (Bytes other : List.of(text("a/blind2"), text("z/blind"))) {
      Bytes key = text("a/blind");
      assertThat(kv.transact(tx -> {
                tx.put(key, text("7"));
                tx.delete(other);
                return kv.putAll(Map.of(key, VALUE, other, VALUE));
              })
              .attempts())
          .isEqualTo(1);
      assertThat(kv.getAll(List.of(other, key))).containsOnlyKeys(key);
      AtomicBoolean first = new AtomicBoolean(true);
      assertThat(kv.transact(tx -> {
                tx.add(key, 1);
                tx.max(other, 3);
                tx.add(other, 2);
                long read = Long.parseLong(tx.get(key).orElseThrow().value().toUtf8());
                return first.getAndSet(false) ? kv.add(key, 10).value() : read;
              })
              .value())
          .isEqualTo(18);
      assertThat(number(other)).isEqualTo(5);
    }
  }

  @Test
  void conditionalTransactionsReturnNumbersAndKeys() {
    for (Bytes other : List.of(text("a/number2"), text("z/number"))) {
      Bytes key = text("a/number");
      kv.put(key, text("40"));
      TxnResult result = kv.txn()
          .when(Compare.absent(other))
          .then(TxnOp.add(key, 2), TxnOp.min(other, -1), TxnOp.get(other))
          .commit();
      assertThat(List.of(result.number(0), result.number(1))).containsExactly(42L, -1L);
      assertThat(result.range(2).kvs().get(0).value()).isEqualTo(text("-1"));
    }
    TxnResult result =
        kv.txn().then(TxnOp.append(text("n/"), VALUE, Duration.ofHours(1))).commit();
    KeyValue entry = kv.get(((AppendResult) result.results().get(0)).key()).orElseThrow();
    assertThat(List.of(entry.modRevision(), entry.ttlMillis()))
        .containsExactly(result.revision(), 3_600_000L);
    assertThatThrownBy(() -> kv.add(entry.key(), 1))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("no decimal number");
    assertThatThrownBy(() -> kv.txn()
            .then(TxnOp.append(text("n/"), VALUE), TxnOp.append(text("o/"), VALUE))
            .commit())
        .hasMessageContaining("only one key");
  }

  @Test
  void manyKeysOfAnySizeAreWrittenAndReadOverRegions() {
    Random random = new Random(38);
    Map<Bytes, Bytes> values = new LinkedHashMap<>();
    for (int i = 0; i < 2_000; i++) {
      byte[] value = new byte[i % 500 == 7 ? Protocol.MAX_REQUEST_BYTES - 100 : i % 3];
      random.nextBytes(value);
      values.put(
          Bytes.wrap(new byte[] {(byte) random.nextInt(256), 0, (byte) i, (byte) (i >> 8)}),
          Bytes.wrap(value));
    }
    long revision = kv.putAll(values);
    Map<Bytes, KeyValue> found = kv.getAll(values.keySet());
    assertThat(found.keySet()).containsExactlyElementsOf(values.keySet());
    assertThat(found.values())
        .allMatch(entry ->
            entry.value().equals(values.get(entry.key())) && entry.modRevision() <= revision);
  }

  @Nested
  class WithinAPrefix {
    @Test
    void otherKeysAreOutOfReach(QuorateClient shared) {
      assertThat(shared).isSameAs(client);
      kv.putAll(Map.of(text("p."), VALUE, text("p0"), VALUE));
      PrefixClient confined = PrefixClient.of(shared, text("p/"));
      confined
          .transact(tx -> {
            tx.add(text("n"), 1);
            return tx.delete(KeyRange.prefix(text("x")));
          })
          .join();
      TxnResult result = confined
          .commit(new Txn(
              List.of(Compare.exists(text("n"))),
              List.of(TxnOp.delete(KeyRange.ALL, DeleteOptions.DEFAULT.withPrevious())),
              List.of()))
          .join();
      assertThat(((DeleteResult) result.results().get(0)).previous())
          .extracting(KeyValue::key)
          .containsExactly(text("n"));
      assertThat(kv.count(KeyRange.of(text("p."), text("p1")))).isEqualTo(2);
    }

    @Test
    void aTestMayCloseTheSharedClient(QuorateClient shared) {
      shared.close();
      assertThat(cluster.client().blocking().get(text("missing"))).isEmpty();
    }
  }
}
