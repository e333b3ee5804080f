import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Load for bench/upgrade. It is started from its source with the class path of an old or a new build, so that one program proves both
 * clients. Each thread writes keys of its own, reads back what was acknowledged, and commits transactions over all regions. It ends
 * when the stop file exists, prints a line of JSON, and exits with 1 if an operation failed or a write was lost. It creates the file
 * NAME.ready beside the stop file when it begins to measure gaps.
 *
 * <p>Arguments: addresses of the placement drivers, name of this client, stop file, region prefixes separated by commas.
 */
public final class UpgradeLoad {
  private static final int THREADS = 8;
  private static final int KEYS = 50;
  private static final int TRANSACTION_EVERY = 10;
  private static final int FAILURES_SHOWN = 20;
  private static final int WARM_UP_STEPS = 50;

  /** The requests wait for the next leader; one that is still not answered by then has failed. */
  private static final Duration REQUEST = Duration.ofSeconds(10);

  private static final Duration ATTEMPT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(5);

  private final QuorateClient client;
  private final String name;
  private final Path stopFile;
  private final String[] regions;
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong operations = new AtomicLong();
  private final CountDownLatch warm = new CountDownLatch(THREADS);
  private final Gap anything = new Gap();
  private final Gap writes = new Gap();

  /** The longest time without a success. */
  private static final class Gap {
    private long last = System.nanoTime();
    private long longest;
    private Instant longestEnded = Instant.now();

    synchronized void success() {
      long now = System.nanoTime();
      if (now - last > longest) {
        longest = now - last;
        longestEnded = Instant.now();
      }
      last = now;
    }

    synchronized void restart() {
      longest = 0;
    }

    /** Locates the gap in the logs of the servers. */
    synchronized Instant longestEnded() {
      return longestEnded;
    }

    synchronized long longestMillis() {
      return longest / 1_000_000;
    }
  }

  private UpgradeLoad(QuorateClient client, String[] arguments) {
    this.client = client;
    this.name = arguments[1];
    this.stopFile = Path.of(arguments[2]);
    this.regions = arguments[3].split(",");
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    ClientConfig config = ClientConfig.of(arguments[0]).withTimeouts(REQUEST, ATTEMPT);
    try (QuorateClient client = QuorateClient.open(config)) {
      System.exit(new UpgradeLoad(client, arguments).run());
    }
  }

  private int run() throws IOException, InterruptedException {
    List<Thread> threads = new ArrayList<>();
    for (int number = 0; number < THREADS; number++) {
      int thread = number;
      threads.add(new Thread(() -> load(thread)));
    }
    threads.forEach(Thread::start);
    // A new JVM can need more than a second for its first transaction.
    warm.await();
    anything.restart();
    writes.restart();
    Files.createFile(stopFile.resolveSibling(name + ".ready"));
    for (Thread thread : threads) {
      thread.join();
    }
    failures.stream().limit(FAILURES_SHOWN).forEach(System.err::println);
    System.out.printf(
        Locale.ROOT,
        "{\"client\":\"%s\",\"operations\":%d,\"failures\":%d,\"longest_gap_ms\":%d,\"longest_gap_of_writes_ms\":%d,\"longest_gap_ended\":\"%s\"}%n",
        name,
        operations.get(),
        failures.size(),
        anything.longestMillis(),
        writes.longestMillis(),
        anything.longestEnded());
    return failures.isEmpty() ? 0 : 1;
  }

  private void load(int thread) {
    long[] acknowledged = new long[KEYS];
    for (long step = 1; !Files.exists(stopFile); step++) {
      int key = (int) (step % KEYS);
      attempt("get", () -> check(thread, key, acknowledged[key]), anything);
      long value = step;
      if (step % TRANSACTION_EVERY == 0) {
        attempt("transaction", () -> writeToAllRegions(thread, value), writes);
      } else if (attempt(
          "put", () -> client.blocking().put(key(thread, key), text(value)), writes)) {
        acknowledged[key] = value;
      }
      if (step == WARM_UP_STEPS) {
        warm.countDown();
      }
      sleep();
    }
    for (int key = 0; key < KEYS; key++) {
      int last = key;
      attempt("last get", () -> check(thread, last, acknowledged[last]), anything);
    }
  }

  private void check(int thread, int key, long acknowledged) {
    long found = client.blocking().get(key(thread, key)).map(kv -> Long.parseLong(kv.value().toUtf8())).orElse(0L);
    if (found != acknowledged) {
      throw new IllegalStateException("lost: " + key(thread, key).toUtf8() + " is " + found + ", not " + acknowledged);
    }
  }

  private void writeToAllRegions(int thread, long value) {
    TxnOp[] puts = new TxnOp[regions.length];
    for (int region = 0; region < regions.length; region++) {
      puts[region] = TxnOp.put(Bytes.utf8(regions[region] + "/" + name + "/txn-" + thread), text(value));
    }
    if (!client.blocking().txn().then(puts).commit().succeeded()) {
      throw new IllegalStateException("a transaction without conditions did not succeed");
    }
  }

  private boolean attempt(String what, Runnable operation, Gap gap) {
    long began = System.nanoTime();
    try {
      operation.run();
      operations.incrementAndGet();
      anything.success();
      if (gap == writes) {
        writes.success();
      }
      return true;
    } catch (RuntimeException e) {
      failures.add(name + ": " + what + " failed after " + (System.nanoTime() - began) / 1_000_000 + " ms: " + e);
      return false;
    }
  }

  private Bytes key(int thread, int key) {
    return Bytes.utf8(regions[(thread + key) % regions.length] + "/" + name + "/" + thread + "-" + key);
  }

  private static Bytes text(long value) {
    return Bytes.utf8(Long.toString(value));
  }

  private static void sleep() {
    try {
      Thread.sleep(PAUSE.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
