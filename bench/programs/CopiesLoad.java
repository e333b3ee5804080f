import io.quorate.client.ClientConfig;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.placement.AdminClient;
import io.quorate.client.placement.Located;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Load and checks for bench/copies.
 *
 * <ul>
 *   <li>{@code run SOURCE TARGET STOPFILE SEED} writes to the source, changes its regions at random, and compares the mirror in the target
 *       with it at each checkpoint. After the stop file exists, waits until the mirror has everything. Prints a line of JSON.
 *   <li>{@code restored SOURCE TARGET PREFIX REVISION} compares restored keys of the target with the source as of a revision.
 * </ul>
 *
 * Exits with 1 after a difference.
 */
public final class CopiesLoad {
  private static final int WRITERS = 4;
  private static final int KEYS = 1_000;
  private static final Bytes PREFIX = Bytes.utf8("copy/");
  private static final Bytes CHECKPOINT = Bytes.utf8("quorate.mirror/faults/checkpoint");
  private static final Duration LAST_CHECK = Duration.ofSeconds(90);

  private final QuorateClient source;
  private final QuorateClient target;
  private final AtomicLong writes = new AtomicLong();
  private final AtomicLong lastRevision = new AtomicLong();
  private final AtomicLong changes = new AtomicLong();
  private long compared;
  private long checkedRevision;
  private boolean differs;

  private CopiesLoad(QuorateClient source, QuorateClient target) {
    this.source = source;
    this.target = target;
  }

  public static void main(String[] arguments) throws InterruptedException {
    Duration timeout = Duration.ofSeconds(10);
    try (QuorateClient source =
            QuorateClient.open(ClientConfig.of(arguments[1]).withTimeouts(timeout, timeout.dividedBy(4)));
        QuorateClient target =
            QuorateClient.open(ClientConfig.of(arguments[2]).withTimeouts(timeout, timeout.dividedBy(4)))) {
      CopiesLoad load = new CopiesLoad(source, target);
      boolean equal = arguments[0].equals("run")
          ? load.run(Path.of(arguments[3]), Long.parseLong(arguments[4]))
          : load.restored(Bytes.utf8(arguments[3]), Long.parseLong(arguments[4]));
      System.exit(equal ? 0 : 1);
    }
  }

  private boolean run(Path stop, long seed) throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      Random random = new Random(seed + i);
      threads.add(new Thread(() -> repeat(stop, 5, () -> write(random))));
    }
    Random random = new Random(seed);
    threads.add(new Thread(() -> repeat(stop, 3_000, () -> changeRegion(random))));
    threads.forEach(Thread::start);
    repeat(stop, 500, this::compare);
    for (Thread thread : threads) {
      thread.join();
    }
    long deadlineNanos = System.nanoTime() + LAST_CHECK.toNanos();
    while (checkedRevision < lastRevision.get() && !differs && System.nanoTime() - deadlineNanos < 0) {
      attempt(this::compare);
      Thread.sleep(200);
    }
    boolean complete = checkedRevision >= lastRevision.get();
    System.out.printf(
        Locale.ROOT,
        "{\"writes\":%d,\"region_changes\":%d,\"checkpoints_compared\":%d,\"complete\":%b,\"equal\":%b,\"last_revision\":%d}%n",
        writes.get(),
        changes.get(),
        compared,
        complete,
        !differs,
        lastRevision.get());
    return complete && !differs;
  }

  private void repeat(Path stop, long pauseMillis, Runnable step) {
    while (!Files.exists(stop)) {
      attempt(step);
      try {
        Thread.sleep(pauseMillis);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** During faults, requests may fail. */
  private static void attempt(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException expected) {
      // The next attempt follows.
    }
  }

  private static Bytes key(Random random) {
    return PREFIX.concat(Bytes.utf8(String.format(Locale.ROOT, "%04d", random.nextInt(KEYS))));
  }

  private void write(Random random) {
    Bytes value = Bytes.utf8("v" + random.nextLong());
    long revision = switch (random.nextInt(5)) {
      case 0 -> source.delete(key(random)).join().revision();
      case 1 -> source.blocking().transact(txn -> {
        txn.put(key(random), value);
        txn.put(key(random), value);
        return true;
      }).revision();
      default -> source.put(key(random), value).join().revision();
    };
    lastRevision.accumulateAndGet(revision, Math::max);
    writes.incrementAndGet();
  }

  private void changeRegion(Random random) {
    AdminClient admin = source.placement().admin();
    List<Located> regions = source.placement().listRegions().join();
    Located region = regions.get(random.nextInt(regions.size()));
    switch (random.nextInt(3)) {
      case 0 -> admin.split(List.of(key(random)), false).join();
      case 1 -> {
        if (!region.region().range().start().isEmpty()) {
          admin.merge(Optional.empty(), region.region().id()).join();
        }
      }
      default -> {
        List<Peer> peers = region.region().peers();
        admin.transferLeader(region.region().id(), peers.get(random.nextInt(peers.size())).store()).join();
      }
    }
    changes.incrementAndGet();
  }

  /** At the revision that wrote the checkpoint, the target has what the source had at the checkpoint. */
  private void compare() {
    Optional<KeyValue> found = target.get(CHECKPOINT).join();
    if (found.isEmpty()) {
      return;
    }
    Checkpoint checkpoint = Checkpoint.parse(found.get().value().toUtf8());
    if (!checkpoint.isCopied() || checkpoint.revision() <= checkedRevision) {
      return;
    }
    Map<Bytes, Bytes> expected = keys(source, PREFIX, checkpoint.revision());
    Map<Bytes, Bytes> copied = keys(target, PREFIX, found.get().modRevision());
    if (!expected.equals(copied)) {
      differs = true;
      System.err.println("the mirror differs at checkpoint " + checkpoint);
    }
    compared++;
    checkedRevision = checkpoint.revision();
  }

  private boolean restored(Bytes prefix, long revision) {
    boolean equal = keys(source, PREFIX, revision).equals(keys(target, prefix, 0));
    if (!equal) {
      System.err.println("what was restored as of revision " + revision + " differs");
    }
    return equal;
  }

  /** Returns the values by the rest of their keys. */
  private static Map<Bytes, Bytes> keys(QuorateClient client, Bytes prefix, long revision) {
    Map<Bytes, Bytes> values = new TreeMap<>();
    for (KeyValue kv : client
        .range(KeyRange.prefix(prefix), RangeOptions.DEFAULT.at(revision))
        .join()
        .kvs()) {
      values.put(kv.key().slice(prefix.length(), kv.key().length()), kv.value());
    }
    return values;
  }
}
