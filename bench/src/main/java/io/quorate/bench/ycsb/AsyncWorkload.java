package io.quorate.bench.ycsb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;
import site.ycsb.WorkloadException;
import site.ycsb.generator.CounterGenerator;
import site.ycsb.measurements.Measurements;
import site.ycsb.workloads.CoreWorkload;

/**
 * YCSB's core workload for an asynchronous client. YCSB's own code draws each operation against a
 * binding that only collects the requests, so all its properties apply. Not thread-safe.
 */
final class AsyncWorkload extends CoreWorkload {
  static {
    // The constructor of CoreWorkload needs YCSB's measurements, which are not used here.
    Measurements.setProperties(new Properties());
  }

  private final Records records;
  private final boolean verifies;
  private final Collector collector = new Collector();

  /** Number of the key that was drawn last. */
  private long drawn;

  /** A request that has been drawn, with YCSB's name for its kind. */
  private record Request(String kind, Supplier<CompletableFuture<?>> send) {}

  AsyncWorkload(AsyncStore store, Properties properties) {
    this.records = new Records(store, properties);
    this.verifies = Boolean.parseBoolean(properties.getProperty(DATA_INTEGRITY_PROPERTY));
    try {
      init(properties);
    } catch (WorkloadException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Inserts the next record of the load. */
  AsyncRun.Operation load() {
    doInsert(collector, null);
    return start();
  }

  /** Starts the next operation of the run. */
  AsyncRun.Operation next() {
    doTransaction(collector, null);
    return start();
  }

  private AsyncRun.Operation start() {
    Request first = collector.requests.remove(0);
    if (collector.requests.isEmpty()) {
      return new AsyncRun.Operation(first.kind(), first.send().get());
    }
    Request update = collector.requests.remove(0);
    return new AsyncRun.Operation(
        Timeline.READ_MODIFY_WRITE,
        first.send().get().thenCompose(read -> update.send().get()));
  }

  /** Lets other operations draw the new key only after its response. */
  @Override
  public void doTransactionInsert(DB db) {
    long number = transactioninsertkeysequence.nextValue();
    drawInsert(db, number);
    Request insert = collector.requests.remove(0);
    collector.requests.add(new Request(
        insert.kind(),
        () -> insert
            .send()
            .get()
            .whenComplete((done, failure) -> transactioninsertkeysequence.acknowledge(number))));
  }

  private void drawInsert(DB db, long number) {
    keysequence = new CounterGenerator(number);
    doInsert(db, null);
  }

  @Override
  protected String buildKeyName(long number) {
    drawn = number;
    return super.buildKeyName(number);
  }

  /** Does nothing: the record has not been read yet. {@link #verify} checks it later. */
  @SuppressWarnings("NonApiType")
  @Override
  protected void verifyRow(String key, HashMap<String, ByteIterator> cells) {}

  /** With {@code dataintegrity}, a record always has the values of its insert. */
  private Map<String, byte[]> expectedRecord() {
    Collector scratch = new Collector();
    drawInsert(scratch, drawn);
    return scratch.inserted;
  }

  private static void verify(String key, Map<String, byte[]> found, Map<String, byte[]> expected) {
    expected.forEach((field, value) -> {
      if (!Arrays.equals(found.get(field), value)) {
        throw new IllegalStateException("the record " + key + " has a wrong value in " + field);
      }
    });
  }

  /** Collects the requests of one operation. */
  private final class Collector extends DB {
    private final List<Request> requests = new ArrayList<>();
    private Map<String, byte[]> inserted = Map.of();

    private Status collect(String kind, Supplier<CompletableFuture<?>> send) {
      requests.add(new Request(kind, send));
      return Status.OK;
    }

    @Override
    public Status read(
        String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
      Map<String, byte[]> expected = verifies ? expectedRecord() : Map.of();
      return collect(
          "READ",
          () -> records
              .read(table, key)
              .thenAccept(value -> verify(key, RecordCodec.decode(value), expected)));
    }

    // YCSB's interface requires the legacy collections.
    @SuppressWarnings({"JdkObsolete", "NonApiType"})
    @Override
    public Status scan(
        String table,
        String key,
        int count,
        @Nullable Set<String> fields,
        Vector<HashMap<String, ByteIterator>> result) {
      return collect("SCAN", () -> records.scan(table, key, count));
    }

    @Override
    public Status update(String table, String key, Map<String, ByteIterator> values) {
      Map<String, byte[]> fields = RecordCodec.drain(values);
      return collect("UPDATE", () -> records.update(table, key, fields));
    }

    @Override
    public Status insert(String table, String key, Map<String, ByteIterator> values) {
      Map<String, byte[]> fields = RecordCodec.drain(values);
      inserted = fields;
      return collect("INSERT", () -> records.insert(table, key, fields));
    }

    @Override
    public Status delete(String table, String key) {
      return collect("DELETE", () -> records.delete(table, key));
    }
  }
}
