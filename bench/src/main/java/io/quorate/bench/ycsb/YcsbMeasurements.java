package io.quorate.bench.ycsb;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import site.ycsb.Status;
import site.ycsb.Utils;
import site.ycsb.Workload;
import site.ycsb.measurements.Measurements;
import site.ycsb.measurements.exporter.MeasurementsExporter;
import site.ycsb.workloads.CoreWorkload;

/**
 * YCSB's own measurements of one phase, without the latencies of its warm-up. Passes all values to
 * the phase's counts, too. Thread-safe.
 */
final class YcsbMeasurements extends Measurements {
  private final RunControl control;
  private final OperationCounts counts;
  private final String interval;
  private final long firstCollections = Utils.getGCTotalCollectionCount();
  private final long firstCollectionMillis = Utils.getGCTotalTime();
  private long collections = firstCollections;
  private long collectionMillis = firstCollectionMillis;

  YcsbMeasurements(Properties properties, RunControl control, OperationCounts counts) {
    super(properties);
    this.control = control;
    this.counts = counts;
    this.interval = properties.getProperty("measurement.interval", "op");
  }

  /**
   * Creates a workload that reports to this object. Workloads take their measurements from a
   * private static field of YCSB, which assumes one phase in a process.
   */
  @SuppressWarnings("LockOnNonEnclosingClassLiteral") // YCSB reads the field under this lock
  Workload newWorkload(Class<? extends Workload> type) throws ReflectiveOperationException {
    Field shared = Measurements.class.getDeclaredField("singleton");
    shared.setAccessible(true);
    synchronized (Measurements.class) {
      shared.set(null, this);
      Workload workload = type.getConstructor().newInstance();
      if (workload instanceof CoreWorkload) {
        // It has read the field. Other workloads may read it later.
        shared.set(null, null);
      }
      return workload;
    }
  }

  @Override
  public void measure(String kind, int micros) {
    if (!interval.equals("intended")) {
      counts.addLatency(kind, micros);
    }
    if (control.isMeasuring()) {
      super.measure(kind, micros);
    }
  }

  @Override
  public void measureIntended(String kind, int micros) {
    if (!interval.equals("op")) {
      counts.addLatency(interval.equals("both") ? "Intended-" + kind : kind, micros);
    }
    if (control.isMeasuring()) {
      super.measureIntended(kind, micros);
    }
  }

  @Override
  public void reportStatus(String kind, Status status) {
    counts.addResult(kind, status);
    if (kind.equals("VERIFY") && status.equals(Status.UNEXPECTED_STATE)) {
      counts.explain("records have wrong values; their load needs dataintegrity=true, too");
    }
    super.reportStatus(kind, status);
  }

  /** Records what {@code measurement.trackjvm} asks for. */
  synchronized void sampleJvm() {
    measure("THREAD_COUNT", Utils.getActiveThreadCount());
    measure("USED_MEM_MB", Utils.getUsedMemoryMegaBytes());
    measure("SYS_LOAD_AVG", (int) Math.max(0, Utils.getSystemLoadAverage()));
    long count = Utils.getGCTotalCollectionCount();
    long millis = Utils.getGCTotalTime();
    measure("GCS", (int) (count - collections));
    measure("GCS_TIME", (int) (millis - collectionMillis));
    collections = count;
    collectionMillis = millis;
  }

  /** Returns the output of one of YCSB's exporters. Call it once. */
  String export(Class<? extends MeasurementsExporter> type, Timeline timeline)
      throws IOException, ReflectiveOperationException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try (MeasurementsExporter exporter =
        type.getConstructor(OutputStream.class).newInstance(text)) {
      exporter.write("OVERALL", "RunTime(ms)", Math.round(1000 * timeline.measuredSeconds()));
      exporter.write("OVERALL", "Throughput(ops/sec)", timeline.measuredRate());
      exporter.write("TOTAL_GCs", "Count", Utils.getGCTotalCollectionCount() - firstCollections);
      exporter.write("TOTAL_GC_TIME", "Time(ms)", Utils.getGCTotalTime() - firstCollectionMillis);
      exportMeasurements(exporter);
    }
    return text.toString(StandardCharsets.UTF_8);
  }
}
