import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients of etcd's API for bench/migrate and bench/archive.
 *
 * <ul>
 *   <li>{@code fill HOST:PORT KEYS [TIMES]} writes keys of 256 bytes, each of them several times.
 *   <li>{@code write HOST:PORT RATE STOPFILE} creates a file "writing" next to the stop file, overwrites random keys at a steady rate
 *       until the stop file exists, and prints a line of JSON. Exits with 1 if a write failed.
 *   <li>{@code compare HOST:PORT HOST:PORT REVISION} exits with 1 if the two servers differ in a key, value or number as of the
 *       revision. Keys of the migration itself are ignored.
 * </ul>
 */
public final class MigrationLoad {
  private static final int IN_TRANSACTION = 100;
  private static final int THREADS = 16;
  private static final int PAGE = 5_000;
  private static final int WARM_UP_WRITES = 2_000;
  private static final long SLOW_NANOS = 1_000_000_000;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[240]);
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  private MigrationLoad() {}

  public static void main(String[] arguments) throws Exception {
    int code = switch (arguments[0]) {
      case "fill" ->
        fill(
            arguments[1],
            Integer.parseInt(arguments[2]),
            arguments.length > 3 ? Integer.parseInt(arguments[3]) : 1);
      case "write" -> write(arguments[1], Integer.parseInt(arguments[2]), Path.of(arguments[3]));
      default -> compare(arguments[1], arguments[2], Long.parseLong(arguments[3]));
    };
    System.exit(code);
  }

  private static ManagedChannel open(String server) {
    return Grpc.newChannelBuilder(server, InsecureChannelCredentials.create())
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "registry/%08d", number));
  }

  private static int fill(String server, int keys, int times) throws InterruptedException {
    KVGrpc.KVBlockingStub etcd = KVGrpc.newBlockingStub(open(server));
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    for (long change = 0; change < (long) keys * times; change += IN_TRANSACTION) {
      int first = (int) (change % keys);
      threads.execute(() -> {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = first; i < Math.min(keys, first + IN_TRANSACTION); i++) {
          txn.addSuccess(RequestOp.newBuilder()
              .setRequestPut(PutRequest.newBuilder().setKey(key(i)).setValue(VALUE)));
        }
        etcd.txn(txn.build());
      });
    }
    threads.shutdown();
    return threads.awaitTermination(30, TimeUnit.MINUTES) ? 0 : 1;
  }

  /** Each thread has its share of the rate. A write that takes long delays the next ones of its thread only. */
  private static int write(String server, int rate, Path stop)
      throws IOException, InterruptedException {
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(open(server));
    Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    AtomicLong writes = new AtomicLong();
    AtomicLong longest = new AtomicLong();
    List<Thread> threads = new ArrayList<>();
    long pause = TimeUnit.SECONDS.toNanos(1) * THREADS / rate;
    warmUp(kv);
    // The migration may begin.
    Files.createFile(stop.resolveSibling("writing"));
    for (int i = 0; i < THREADS; i++) {
      int thread = i;
      threads.add(new Thread(() -> {
        long due = System.nanoTime();
        for (int step = 0; !Files.exists(stop); step++) {
          due = Math.max(due + pause, System.nanoTime() - pause);
          sleepUntil(due);
          long began = System.nanoTime();
          try {
            kv.withDeadlineAfter(30, TimeUnit.SECONDS)
                .put(PutRequest.newBuilder()
                    .setKey(key(thread + THREADS * (step % 1_000)))
                    .setValue(ByteString.copyFromUtf8("step " + step))
                    .build());
            writes.incrementAndGet();
            long took = System.nanoTime() - began;
            longest.accumulateAndGet(took, Math::max);
            if (took > SLOW_NANOS) {
              System.err.printf(Locale.ROOT, "a write took %d ms and ended at %s%n", took / 1_000_000, Instant.now());
            }
          } catch (RuntimeException e) {
            failures.add(e);
          }
        }
      }));
    }
    for (Thread thread : threads) {
      thread.start();
    }
    for (Thread thread : threads) {
      thread.join();
    }
    failures.stream().limit(5).forEach(System.err::println);
    System.out.printf(
        Locale.ROOT,
        "{\"writes\":%d,\"failures\":%d,\"longest_write_ms\":%d}%n",
        writes.get(),
        failures.size(),
        longest.get() / 1_000_000);
    return failures.isEmpty() ? 0 : 1;
  }

  /** The gateway holds the first writes until it is registered, and is slow for a moment after its start. */
  private static void warmUp(KVGrpc.KVBlockingStub kv) {
    for (int i = 0; i < WARM_UP_WRITES; i++) {
      kv.put(PutRequest.newBuilder().setKey(key(i)).setValue(VALUE).build());
    }
  }

  private static void sleepUntil(long due) {
    try {
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static int compare(String left, String right, long revision) {
    KVGrpc.KVBlockingStub one = KVGrpc.newBlockingStub(open(left));
    KVGrpc.KVBlockingStub other = KVGrpc.newBlockingStub(open(right));
    ByteString from = ByteString.copyFromUtf8("registry/");
    long keys = 0;
    while (true) {
      RangeRequest page = RangeRequest.newBuilder()
          .setKey(from)
          .setRangeEnd(ALL)
          .setLimit(PAGE)
          .setRevision(revision)
          .build();
      RangeResponse expected = one.range(page);
      RangeResponse found = other.range(page);
      if (!expected.getKvsList().equals(found.getKvsList())) {
        System.err.println("the servers differ between " + from.toStringUtf8() + " and the next " + PAGE + " keys");
        return 1;
      }
      keys += expected.getKvsCount();
      if (!expected.getMore()) {
        System.out.println("{\"equal_keys\":" + keys + "}");
        return 0;
      }
      from = expected.getKvs(expected.getKvsCount() - 1).getKey().concat(ALL);
    }
  }
}
