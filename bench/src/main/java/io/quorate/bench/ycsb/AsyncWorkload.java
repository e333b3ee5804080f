package io.quorate.bench.ycsb;

import io.quorate.model.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import site.ycsb.generator.AcknowledgedCounterGenerator;
import site.ycsb.generator.DiscreteGenerator;
import site.ycsb.generator.NumberGenerator;
import site.ycsb.generator.ScrambledZipfianGenerator;
import site.ycsb.generator.SkewedLatestGenerator;

/**
 * The operations of a YCSB workload through an asynchronous client, with the keys and records of
 * YCSB's own. Not thread-safe.
 */
final class AsyncWorkload {
  private static final List<String> KINDS =
      List.of("read", "update", "insert", "scan", "readmodifywrite");
  private static final String FIELD = "field0";

  private final AsyncStore client;
  private final int fieldBytes;
  private final int maxScan;
  private final SplittableRandom random = new SplittableRandom();
  private final DiscreteGenerator kinds = new DiscreteGenerator();
  private final AcknowledgedCounterGenerator inserts;
  private final NumberGenerator keys;
  private long loaded;

  AsyncWorkload(AsyncStore client, YcsbWorkload workload, long records, int fieldBytes) {
    Properties properties = workload.properties();
    this.client = client;
    this.fieldBytes = fieldBytes;
    this.maxScan = Integer.parseInt(properties.getProperty("maxscanlength", "1"));
    for (String kind : KINDS) {
      double share = Double.parseDouble(properties.getProperty(kind + "proportion", "0"));
      if (share > 0) {
        kinds.addValue(share, kind);
      }
    }
    this.inserts = new AcknowledgedCounterGenerator(records);
    this.keys = "latest".equals(properties.getProperty("requestdistribution"))
        ? new SkewedLatestGenerator(inserts)
        : new ScrambledZipfianGenerator(records);
  }

  /** Inserts the next record of the load phase. */
  AsyncRun.Operation load() {
    return new AsyncRun.Operation("INSERT", client.put(key(loaded++), record()));
  }

  /** Starts the next operation of the run phase. */
  AsyncRun.Operation next() {
    String kind = kinds.nextValue();
    return switch (kind) {
      case "read" -> new AsyncRun.Operation("READ", read(existing()));
      case "update" -> new AsyncRun.Operation("UPDATE", client.put(existing(), record()));
      case "scan" ->
        new AsyncRun.Operation("SCAN", client.scan(existing(), 1 + random.nextInt(maxScan)));
      case "insert" -> {
        long number = inserts.nextValue();
        yield new AsyncRun.Operation(
            "INSERT",
            client
                .put(key(number), record())
                .whenComplete((done, failure) -> inserts.acknowledge(number)));
      }
      default -> {
        byte[] key = existing();
        byte[] record = record();
        yield new AsyncRun.Operation(
            Timeline.READ_MODIFY_WRITE, read(key).thenCompose(found -> client.put(key, record)));
      }
    };
  }

  private CompletableFuture<?> read(byte[] key) {
    return client.get(key).thenAccept(found -> {
      if (found == null) {
        throw new IllegalStateException(Bytes.wrap(key) + " was not loaded");
      }
    });
  }

  private byte[] existing() {
    return key(keys.nextValue().longValue());
  }

  private static byte[] key(long number) {
    return ("user" + site.ycsb.Utils.hash(number)).getBytes(StandardCharsets.UTF_8);
  }

  private byte[] record() {
    byte[] field = new byte[fieldBytes];
    random.nextBytes(field);
    return RecordCodec.encode(Map.of(FIELD, field));
  }
}
