package io.quorate.lab.watch;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.Compare;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.TxnOp;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchOptions;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate bench fenced-lock}: measures how much fenced writers delay the end of a lock. */
@Command(
    name = "fenced-lock",
    description = {
      "Lets a lock end by its lease, by its time to live and by its release, first idle and then under writers that are fenced by it.",
      "Exits with 1 if the writers delay the median by more than a second."
    },
    mixinStandardHelpOptions = true)
public final class FencedLockCommand implements Callable<Integer> {
  private static final Bytes LOCK = Bytes.utf8("fenced/lock");
  private static final String DATA = "~fenced/";
  private static final int DATA_KEYS = 100_000;
  private static final Duration LIFE = Duration.ofSeconds(2);
  private static final Duration GIVE_UP = Duration.ofSeconds(20);
  private static final long ALLOWED_MILLIS = 1000;

  private enum End {
    LEASE,
    TTL,
    RELEASE
  }

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Option(
      names = "--writers",
      defaultValue = "32",
      description = "Concurrent fenced writers (default ${DEFAULT-VALUE}).")
  int writers;

  @Option(
      names = "--rounds",
      defaultValue = "5",
      description = "Locks for each figure (default ${DEFAULT-VALUE}).")
  int rounds;

  @Override
  public Integer call() throws InterruptedException {
    if (rounds < 1 || writers < 1) {
      throw new IllegalArgumentException("--rounds and --writers must be 1 or more");
    }
    try (QuorateClient client = target.open();
        QuorateClient holder = target.open()) {
      KeyRange both = KeyRange.of(LOCK, Bytes.utf8(DATA).next());
      if (client.placement().listRegions().join().stream()
          .anyMatch(one -> one.region().range().contains(both))) {
        System.out.println("the lock and the data are in one region: split at the key " + DATA);
        return 2;
      }
      boolean inTime = true;
      for (End end : End.values()) {
        long idle = measure(client, holder, end, 0);
        inTime &= measure(client, holder, end, writers) - idle <= ALLOWED_MILLIS;
      }
      return inTime ? 0 : 1;
    }
  }

  /** Prints the delays of all rounds, and returns their median in milliseconds. */
  private long measure(QuorateClient client, QuorateClient holder, End end, int busy)
      throws InterruptedException {
    long[] delays = new long[rounds];
    long writes = 0;
    long errors = 0;
    for (int round = 0; round < rounds; round++) {
      LoadGenerator load = new LoadGenerator(writers);
      long due = System.nanoTime() + LIFE.toNanos();
      long token = acquire(client, end);
      if (busy > 0) {
        load.startClients(random -> holder
            .txn()
            .when(Compare.createRevision(LOCK, Compare.Relation.EQUAL, token))
            .then(TxnOp.put(Bytes.utf8(DATA + random.nextInt(DATA_KEYS)), Bytes.EMPTY))
            .commit());
      }
      delays[round] = TimeUnit.NANOSECONDS.toMillis(awaitEnd(client, end, token, due) - due);
      writes += load.successes();
      load.stop();
      errors += load.errors();
      client.delete(LOCK).join();
    }
    Arrays.sort(delays);
    System.out.printf(
        Locale.ROOT,
        "end=%s writers=%d requests=%d failed=%d; delay in ms: median %d, maximum %d%n",
        end.name().toLowerCase(Locale.ROOT),
        busy,
        writes,
        errors,
        delays[rounds / 2],
        delays[rounds - 1]);
    return delays[rounds / 2];
  }

  /** Puts the lock's key, and returns its revision. */
  private static long acquire(QuorateClient client, End end) {
    PutOptions options = switch (end) {
      case LEASE ->
        PutOptions.DEFAULT.withLease(
            client.leases().grant(LIFE.toSeconds()).join().id());
      case TTL -> PutOptions.DEFAULT.withTtl(LIFE);
      case RELEASE -> PutOptions.DEFAULT;
    };
    return client.put(LOCK, Bytes.EMPTY, options).join().revision();
  }

  /** Returns when the deletion was seen, or when the wait for it was given up. */
  private static long awaitEnd(QuorateClient client, End end, long token, long due)
      throws InterruptedException {
    CompletableFuture<Long> deleted = new CompletableFuture<>();
    try (Watch watch =
        client.watch(KeyRange.single(LOCK), WatchOptions.DEFAULT.from(token + 1), update -> {
          if (!update.events().isEmpty()) {
            deleted.complete(System.nanoTime());
          }
        })) {
      watch.started().join();
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      if (end == End.RELEASE) {
        Futures.ignore(client.delete(LOCK));
      }
      return deleted
          .completeOnTimeout(due + GIVE_UP.toNanos(), GIVE_UP.toNanos(), TimeUnit.NANOSECONDS)
          .join();
    }
  }
}
