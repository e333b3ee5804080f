import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.model.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Load for bench/absence. It writes the keys k00000, k00001, … at a fixed rate: first each once, then nine of ten puts to a few busy
 * ones, and the rest to all in turn. It keeps the number of acknowledged MiB in the file "written". It stops writing when the file "stop" exists, and creates "stopped". When "check" exists, it compares every key with
 * its last acknowledged value. Exits with 1 if a put has failed or a value differs.
 *
 * <p>Arguments: addresses of the servers, directory of the files, number of keys, bytes of a value, MiB per second.
 */
public final class AbsenceLoad {
  private static final int IN_FLIGHT = 64;
  private static final int BUSY_KEYS = 67;
  private static final int FAILURES_SHOWN = 10;
  private static final long PAUSE_NANOS = 100_000_000;

  private final QuorateClient client;
  private final Path directory;
  private final int keys;
  private final int valueBytes;
  private final AtomicIntegerArray acknowledgedRounds;
  private final AtomicLong written = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();

  private AbsenceLoad(QuorateClient client, Path directory, int keys, int valueBytes) {
    this.client = client;
    this.directory = directory;
    this.keys = keys;
    this.valueBytes = valueBytes;
    this.acknowledgedRounds = new AtomicIntegerArray(keys);
  }

  public static void main(String[] arguments) throws Exception {
    ClientConfig config = ClientConfig.builder(arguments[0]).requestTimeout(Duration.ofSeconds(30)).build();
    boolean failed;
    try (QuorateClient client = QuorateClient.open(config)) {
      AbsenceLoad load =
          new AbsenceLoad(client, Path.of(arguments[1]), Integer.parseInt(arguments[2]), Integer.parseInt(arguments[3]));
      load.write(Double.parseDouble(arguments[4]) * (1 << 20));
      load.check();
      System.out.printf(
          Locale.ROOT, "%d MiB written, %d failures, slowest put %d ms%n", load.written.get() >> 20, load.failures.get(), load.slowestNanos.get() / 1_000_000);
      failed = load.failures.get() > 0;
    }
    System.exit(failed ? 1 : 0);
  }

  private void write(double bytesPerSecond) throws Exception {
    Semaphore free = new Semaphore(IN_FLIGHT);
    Semaphore[] ofKey = new Semaphore[keys];
    Arrays.setAll(ofKey, key -> new Semaphore(1));
    long intervalNanos = (long) (valueBytes / bytesPerSecond * 1e9);
    int[] rounds = new int[keys];
    long due = System.nanoTime();
    for (long put = 0; !Files.exists(directory.resolve("stop")); put++) {
      int key = (int) (put < keys ? put : put % 10 == 0 ? put / 10 % keys : put % Math.min(keys, BUSY_KEYS));
      int round = ++rounds[key];
      ofKey[key].acquire();
      free.acquire();
      // A stall is not made up for by a burst.
      due = Math.max(due + intervalNanos, System.nanoTime() - PAUSE_NANOS);
      LockSupport.parkNanos(due - System.nanoTime());
      long began = System.nanoTime();
      client.put(key(key), value(key, round)).whenComplete((result, failure) -> {
        slowestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
        if (failure == null) {
          acknowledgedRounds.set(key, round);
          written.addAndGet(valueBytes);
        } else {
          fail(LocalTime.now(ZoneOffset.UTC) + " put of key " + key + ": " + failure);
        }
        ofKey[key].release();
        free.release();
      });
      if (put % IN_FLIGHT == 0) {
        Path next = Files.writeString(directory.resolve("written.new"), Long.toString(written.get() >> 20));
        Files.move(next, directory.resolve("written"), StandardCopyOption.ATOMIC_MOVE);
      }
    }
    free.acquire(IN_FLIGHT);
    Files.createFile(directory.resolve("stopped"));
  }

  private void check() {
    while (!Files.exists(directory.resolve("check"))) {
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    for (int key = 0; key < keys; key++) {
      Bytes expected = value(key, acknowledgedRounds.get(key));
      if (client.blocking().get(key(key)).filter(found -> found.value().equals(expected)).isEmpty()) {
        fail("key " + key + " lacks its last value");
      }
    }
  }

  private void fail(String what) {
    if (failures.incrementAndGet() <= FAILURES_SHOWN) {
      System.err.println(what);
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8(String.format(Locale.ROOT, "k%05d", number));
  }

  private Bytes value(int key, int round) {
    byte[] value = new byte[valueBytes];
    new Random((long) round * keys + key).nextBytes(value);
    return Bytes.wrap(value);
  }
}
