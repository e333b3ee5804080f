package io.quorate.bench.ycsb;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;
import site.ycsb.measurements.Measurements;

/**
 * Measures the operations of a binding, under the names that YCSB gives them. Used by one thread.
 */
final class MeasuredDb extends DB {
  private final DB binding;
  private final Measurements measurements;
  private final boolean namesEachError;
  private final List<String> namedErrors;

  MeasuredDb(DB binding, Measurements measurements, YcsbSettings settings) {
    this.binding = binding;
    this.measurements = measurements;
    this.namesEachError = settings.isSet("reportlatencyforeacherror");
    this.namedErrors = List.of(settings.text("latencytrackederrors", "").split(",", -1));
  }

  @Override
  public Status read(
      String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
    return measure("READ", () -> binding.read(table, key, fields, result));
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
    return measure("SCAN", () -> binding.scan(table, key, count, fields, result));
  }

  @Override
  public Status update(String table, String key, Map<String, ByteIterator> values) {
    return measure("UPDATE", () -> binding.update(table, key, values));
  }

  @Override
  public Status insert(String table, String key, Map<String, ByteIterator> values) {
    return measure("INSERT", () -> binding.insert(table, key, values));
  }

  @Override
  public Status delete(String table, String key) {
    return measure("DELETE", () -> binding.delete(table, key));
  }

  @Override
  public void cleanup() throws DBException {
    binding.cleanup();
  }

  private Status measure(String kind, Supplier<Status> operation) {
    long intended = measurements.getIntendedtartTimeNs();
    long start = System.nanoTime();
    Status status = operation.get();
    long end = System.nanoTime();
    String name = kind;
    if (!status.isOk()) {
      name += "-"
          + (namesEachError || namedErrors.contains(status.getName())
              ? status.getName()
              : "FAILED");
    }
    measurements.measure(name, micros(end - start));
    measurements.measureIntended(name, micros(end - intended));
    measurements.reportStatus(kind, status);
    return status;
  }

  private static int micros(long nanos) {
    return Math.clamp(nanos / 1000, 0, Integer.MAX_VALUE);
  }
}
