package io.quorate.bench.ycsb;

import io.quorate.concurrent.Futures;
import io.quorate.concurrent.KeyedQueues;
import io.quorate.model.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import site.ycsb.workloads.CoreWorkload;

/**
 * YCSB's records in a key-value store, in the same form for every system: a record is one key, and
 * its fields are one value. A missing record fails with {@link NoSuchElementException}.
 * Thread-safe.
 */
final class Records {
  static final String MISSING =
      "records are missing: run 'load' first, with the same recordcount and table";

  private static final int UPDATE_ATTEMPTS = 10_000;
  private static final int CONNECTING_READS = 30;

  private final AsyncStore store;
  private final UpdateRule updateRule;

  /** The threads or operations in flight of the run limit these queues. */
  private final KeyedQueues<Bytes> queues = new KeyedQueues<>();

  Records(AsyncStore store, Properties workload) {
    this.store = store;
    this.updateRule = UpdateRule.of(workload);
  }

  /** The keys of YCSB's default table have no prefix. Those of another begin with its name. */
  static byte[] key(String table, String key) {
    return (table.equals(CoreWorkload.TABLENAME_PROPERTY_DEFAULT) ? key : table + "/" + key)
        .getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reads keys all over YCSB's range, so that no measured request must first open a connection.
   * Blocks.
   */
  void connect(Properties workload) {
    String table = workload.getProperty(
        CoreWorkload.TABLENAME_PROPERTY, CoreWorkload.TABLENAME_PROPERTY_DEFAULT);
    CompletableFuture<?>[] reads = IntStream.range(0, CONNECTING_READS)
        .mapToObj(i -> store.get(key(table, "user" + (10 + 90 * i / CONNECTING_READS))))
        .toArray(CompletableFuture<?>[]::new);
    // The run reports its own failures, and its user may only have the right to write.
    CompletableFuture.allOf(reads).handle((done, failure) -> true).join();
  }

  /** Completes with the encoded record. */
  CompletableFuture<byte[]> read(String table, String key) {
    return store.get(key(table, key)).thenApply(found -> existing(found, key));
  }

  private static byte[] existing(byte @Nullable [] value, String key) {
    if (value == null) {
      throw new NoSuchElementException("the record " + key + " was not loaded");
    }
    return value;
  }

  /**
   * Completes with the encoded records from a key on. YCSB's keys are a word and a number, so the
   * scan ends before the first key with that word that is not followed by a digit.
   */
  CompletableFuture<List<byte[]>> scan(String table, String from, int limit) {
    int number = from.length();
    while (number > 0 && Character.isDigit(from.charAt(number - 1))) {
      number--;
    }
    String end = from.substring(0, number) + (char) ('9' + 1);
    return store.range(key(table, from), key(table, end), limit).thenApply(values -> {
      // A scan begins at a record, so an empty result means that the load is missing.
      if (values.isEmpty()) {
        throw new NoSuchElementException("the record " + from + " was not loaded");
      }
      return values;
    });
  }

  CompletableFuture<?> insert(String table, String key, Map<String, byte[]> fields) {
    return store.put(key(table, key), RecordCodec.encode(fields));
  }

  /** Replaces fields by the workload's {@link UpdateRule}. */
  CompletableFuture<?> update(String table, String key, Map<String, byte[]> fields) {
    byte[] stored = key(table, key);
    Function<byte @Nullable [], byte[]> change = value -> {
      Map<String, byte[]> record = RecordCodec.decode(existing(value, key));
      record.putAll(fields);
      return RecordCodec.encode(record);
    };
    return switch (updateRule) {
      case PUT -> insert(table, key, fields);
      case GET_AND_PUT ->
        store.get(stored).thenCompose(value -> store.put(stored, change.apply(value)));
      case CONDITIONAL -> modifyInOrder(stored, change);
    };
  }

  /**
   * The updates of one record run in the order of their arrival, as in the SDK's {@code update}.
   */
  private CompletableFuture<?> modifyInOrder(
      byte[] key, Function<byte @Nullable [], byte[]> change) {
    KeyedQueues<Bytes>.Ticket ticket = queues.enter(Bytes.wrap(key));
    CompletableFuture<Boolean> updated = ticket.started().thenCompose(now -> {
      CompletableFuture<Boolean> done = new CompletableFuture<>();
      modify(key, change, UPDATE_ATTEMPTS, done);
      return done;
    });
    Futures.onComplete(updated, (written, failure) -> ticket.end());
    return updated;
  }

  private void modify(
      byte[] key,
      Function<byte @Nullable [], byte[]> change,
      int attempts,
      CompletableFuture<Boolean> done) {
    Futures.onComplete(store.tryModify(key, change), (written, failure) -> {
      if (failure != null) {
        done.completeExceptionally(failure);
      } else if (Boolean.TRUE.equals(written)) {
        done.complete(true);
      } else if (attempts > 1) {
        modify(key, change, attempts - 1, done);
      } else {
        done.completeExceptionally(new IllegalStateException(
            "other updates changed the record during " + UPDATE_ATTEMPTS + " attempts"));
      }
    });
  }

  /** Completes with whether the record existed. */
  CompletableFuture<Boolean> delete(String table, String key) {
    return store.delete(key(table, key));
  }
}
