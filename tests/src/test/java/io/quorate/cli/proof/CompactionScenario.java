package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.ClientConfig;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import io.quorate.soak.local.LocalClusterHost;
import io.quorate.testing.SeedBase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Overwrites and compacts keys continuously in a cluster of real processes, and kills processes.
 * Reads at a retained revision must always return the same content, and reads below the compacted
 * revision must fail.
 */
final class CompactionScenario implements AutoCloseable {
  /** Start keys of the regions that the cluster must have for this scenario. */
  static final List<String> SPLIT_KEYS = List.of("m", "m100", "m200");

  /** Number of compactions. Set {@code -Dquorate.compaction.cycles=100} for a long run. */
  private static final int CYCLES = Integer.getInteger("quorate.compaction.cycles", 2);

  private static final int KEYS = 300;
  private static final int WRITERS = 4;
  private static final long PAUSE_NANOS = 5_000_000;
  private static final Duration SERVES_AGAIN = Duration.ofMinutes(3);
  private static final Duration STRIKES_WITHIN = Duration.ofSeconds(2);

  private final LocalClusterHost cluster;
  private final QuorateClient client;

  CompactionScenario(LocalClusterHost cluster) {
    this.cluster = cluster;
    this.client = QuorateClient.open(ClientConfig.of(cluster.pdAddresses())
        .withTimeouts(Duration.ofSeconds(20), Duration.ofSeconds(2)));
  }

  @Override
  public void close() {
    client.close();
  }

  private static Bytes key(int number) {
    return Bytes.utf8(String.format(Locale.ROOT, "m%03d", number));
  }

  private void write(Random random, AtomicLong written) {
    Bytes key = key(random.nextInt(KEYS));
    try {
      if (random.nextInt(10) == 0) {
        client.delete(key).join();
      } else {
        client.put(key, Bytes.utf8("v" + random.nextLong() + ".".repeat(200))).join();
      }
      written.incrementAndGet();
    } catch (CompletionException e) {
      // The write failed or its outcome is unknown. Only the result of the reads counts.
      assertThat(e.getCause()).isInstanceOf(QuorateException.class);
    }
  }

  private List<KeyValue> at(long revision) {
    return client.range(KeyRange.ALL, RangeOptions.DEFAULT.at(revision)).join().kvs();
  }

  private List<KeyValue> readAgain(long revision) {
    return await()
        .atMost(SERVES_AGAIN)
        .ignoreExceptionsMatching(CompactionScenario::mayPass)
        .until(() -> at(revision), found -> true);
  }

  private static boolean mayPass(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof QuorateException && !(cause instanceof RefusedException);
  }

  private void refusedBelow(long compacted, Random random) {
    for (int i = 0; i < 10; i++) {
      Bytes key = key(random.nextInt(KEYS));
      long below = 1L + random.nextInt((int) compacted - 1);
      RefusedException refused =
          await().atMost(SERVES_AGAIN).until(() -> refusal(key, below), found -> found != null);
      assertThat(refused.code()).isEqualTo(RefusalCode.COMPACTED);
      assertThat(refused.getMessage())
          .isEqualTo("etcdserver: mvcc: required revision has been compacted");
      assertThat(refused.compacted()).isGreaterThanOrEqualTo(compacted);
    }
  }

  /** Repeats a compaction whose response was lost. It may already be done. */
  private void acknowledged(CompletableFuture<Void> pending, long revision) {
    AtomicReference<CompletableFuture<Void>> last = new AtomicReference<>(pending);
    await().atMost(SERVES_AGAIN).until(() -> {
      try {
        last.get().join();
        return true;
      } catch (CompletionException e) {
        assertThat(e.getCause()).isInstanceOf(QuorateException.class);
        last.set(client.compact(revision));
        return e.getCause() instanceof RefusedException refused
            && refused.code() == RefusalCode.COMPACTED;
      }
    });
  }

  private RefusedException refusal(Bytes key, long revision) {
    try {
      throw new AssertionError("read below what is compacted, at " + revision + ": "
          + client
              .range(KeyRange.single(key), RangeOptions.DEFAULT.at(revision))
              .join());
    } catch (CompletionException e) {
      return e.getCause() instanceof RefusedException refused ? refused : null;
    }
  }

  void run() throws InterruptedException {
    AtomicBoolean over = new AtomicBoolean();
    AtomicLong written = new AtomicLong();
    List<Thread> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      Random random = new Random(i);
      Thread writer = new Thread(() -> {
        while (!over.get()) {
          write(random, written);
          // Without pauses, the writers would use the processor time that restarting processes
          // need.
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      });
      writers.add(writer);
      writer.start();
    }
    Random random = new Random(Long.getLong("seed", SeedBase.plus(7)));
    try {
      for (int cycle = 0; cycle < CYCLES; cycle++) {
        long before = written.get();
        await().atMost(SERVES_AGAIN).until(() -> written.get() > before + 300);
        long revision = client.snapshot().join().revision();
        List<KeyValue> expected = readAgain(revision);
        assertThat(expected).isNotEmpty();
        CompletableFuture<Void> pending = client.compact(revision);
        if (random.nextBoolean()) {
          acknowledged(pending, revision);
          refusedBelow(revision, random);
        }
        // The kill happens at a random time between the start of the compaction and a late phase of
        // the deletion.
        LockSupport.parkNanos(random.nextLong(STRIKES_WITHIN.toNanos()));
        List<String> struck = random.nextInt(4) == 0
            ? cluster.pds()
            : List.of(cluster.stores().get(random.nextInt(3)));
        cluster.kill(struck);
        cluster.startMissing();
        acknowledged(pending, revision);
        for (int again = 0; again < 5; again++) {
          assertThat(readAgain(revision))
              .as("cycle %d, %s killed", cycle, struck)
              .isEqualTo(expected);
        }
        refusedBelow(revision, random);
        cluster.start();
      }
    } finally {
      over.set(true);
      for (Thread writer : writers) {
        writer.join();
      }
    }
    long last = client.snapshot().join().revision();
    List<KeyValue> expected = readAgain(last);
    client.compactAndRemove(last, SERVES_AGAIN).join();
    assertThat(readAgain(last)).isEqualTo(expected);
    long removed = client.placement().listStores().join().stream()
        .mapToLong(store -> store.getStats().getHistory().getRemoved())
        .sum();
    assertThat(removed).as("versions removed since the last starts").isPositive();
  }
}
