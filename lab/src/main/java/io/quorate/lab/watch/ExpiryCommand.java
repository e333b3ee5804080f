package io.quorate.lab.watch;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.math.BigInteger;
import java.time.Duration;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench ttl}: measures when keys with a time to live are deleted, and what that
 * costs other clients.
 */
@Command(
    name = "ttl",
    description = {
      "Puts keys whose times to live end at a fixed rate, and watches their deletions.",
      "Other clients get and put keys before and during the deletions. Exits with 1 if a key ends early, twice or not at all."
    },
    mixinStandardHelpOptions = true)
public final class ExpiryCommand implements Callable<Integer> {
  private static final String PREFIX = "ttl/";
  private static final int PUTS_AT_ONCE = 512;
  private static final int OTHER_CLIENTS = 8;
  private static final long PROBE_SECONDS = 10;

  /** Odd, so that the multiplication scatters the keys without collisions. */
  private static final int SCATTER = 0x9E3779B1;

  private static final int UNSCATTER =
      BigInteger.valueOf(SCATTER).modInverse(BigInteger.ONE.shiftLeft(32)).intValue();

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Option(
      names = "--keys",
      defaultValue = "1000000",
      description = "Number of keys (default ${DEFAULT-VALUE}).")
  int keys;

  @Option(
      names = "--rate",
      defaultValue = "10000",
      description = "Keys that end in a second (default ${DEFAULT-VALUE}).")
  int rate;

  @Option(
      names = "--first-after",
      defaultValue = "150",
      description =
          "Seconds until the first key ends. The puts must be done 30 seconds earlier (default ${DEFAULT-VALUE}).")
  int firstAfter;

  @Override
  public Integer call() throws Exception {
    try (QuorateClient client = target.open();
        QuorateClient others = target.open()) {
      long first = System.nanoTime() + TimeUnit.SECONDS.toNanos(firstAfter);
      long[] due = new long[keys];
      putAll(client, first, due);
      if (first - System.nanoTime() < TimeUnit.SECONDS.toNanos(3 * PROBE_SECONDS)) {
        System.out.println("the puts took too long: raise --first-after");
        return 2;
      }
      Deletions deletions = new Deletions(due);
      try (Watch watch =
          client.watch(KeyRange.prefix(Bytes.utf8(PREFIX)), WatchOptions.DEFAULT, deletions)) {
        watch.started().join();
        TimeUnit.NANOSECONDS.sleep(
            first - System.nanoTime() - TimeUnit.SECONDS.toNanos(3 * PROBE_SECONDS));
        probe(others, "before", PROBE_SECONDS);
        TimeUnit.NANOSECONDS.sleep(first - System.nanoTime());
        probe(others, "during", Math.max(1, keys / rate / 3));
        boolean all = deletions.left.await(keys / rate + 120, TimeUnit.SECONDS);
        System.out.println(deletions);
        return all && deletions.isRight() ? 0 : 1;
      }
    }
  }

  /**
   * Notes for each key the earliest time at which it may end: its time to live after the put was
   * sent.
   */
  private void putAll(QuorateClient client, long first, long[] due) throws InterruptedException {
    LoadGenerator load = new LoadGenerator(PUTS_AT_ONCE).sendAll(keys, number -> {
      int i = (int) number;
      due[i] = first + TimeUnit.SECONDS.toNanos(i) / rate;
      Duration ttl = Duration.ofNanos(Math.max(1, due[i] - System.nanoTime()));
      Bytes key = Bytes.utf8(PREFIX + HexFormat.of().toHexDigits(i * SCATTER));
      return client.put(key, key, ttl);
    });
    System.out.println("put " + keys + " keys, " + load.errors() + " failed");
  }

  private static void probe(QuorateClient client, String phase, long seconds)
      throws InterruptedException {
    Function<SplittableRandom, Bytes> key = random -> Bytes.utf8("other/" + random.nextInt(10_000));
    measure("put " + phase, random -> client.put(key.apply(random), Bytes.EMPTY), seconds);
    measure("get " + phase, random -> client.get(key.apply(random)), seconds);
  }

  private static void measure(String name, LoadGenerator.Request request, long seconds)
      throws InterruptedException {
    System.out.println(new LoadGenerator(OTHER_CLIENTS)
        .startClients(request)
        .measureAndStop(
            "quorate", name, Duration.ofSeconds(3), Duration.ofSeconds(seconds), List.of()));
  }

  /** Compares the time of each deletion event with the time of its key. */
  private static final class Deletions implements WatchListener {
    private final long[] due;
    private final BitSet seen = new BitSet();
    private final Histogram delayMillis = new Histogram(3);
    private final CountDownLatch left;
    private int early;
    private int repeated;

    Deletions(long[] due) {
      this.due = due;
      this.left = new CountDownLatch(due.length);
    }

    @Override
    public synchronized void onUpdate(WatchUpdate update) {
      long now = System.nanoTime();
      for (WatchEvent event : update.events()) {
        int i =
            HexFormat.fromHexDigits(event.key().toUtf8().substring(PREFIX.length())) * UNSCATTER;
        if (seen.get(i)) {
          repeated++;
          continue;
        }
        seen.set(i);
        early += now - due[i] < 0 ? 1 : 0;
        delayMillis.recordValue(Math.max(0, TimeUnit.NANOSECONDS.toMillis(now - due[i])));
        left.countDown();
      }
    }

    synchronized boolean isRight() {
      return early == 0 && repeated == 0;
    }

    @Override
    public synchronized String toString() {
      return String.format(
          Locale.ROOT,
          "ended: %d, early: %d, twice: %d; delay of the event in ms: median %d, p99 %d, maximum %d",
          seen.cardinality(),
          early,
          repeated,
          delayMillis.getValueAtPercentile(50),
          delayMillis.getValueAtPercentile(99),
          delayMillis.getMaxValue());
    }
  }
}
