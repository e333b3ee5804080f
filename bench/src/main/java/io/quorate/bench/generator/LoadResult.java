package io.quorate.bench.generator;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * Result of one run.
 *
 * @param system name of the measured system
 * @param operation kind of the requests
 * @param clients number of closed-loop clients
 * @param operations successful requests during the measurement
 * @param errors failed requests during the measurement
 * @param seconds duration of the measurement
 * @param latency latency of each request in nanoseconds
 * @param servers resources that the server processes used
 * @param client resources that this process used
 */
public record LoadResult(
    String system,
    String operation,
    int clients,
    long operations,
    long errors,
    double seconds,
    Histogram latency,
    ProcessCost servers,
    ProcessCost client) {
  private static final ObjectMapper JSON = new ObjectMapper();

  public double perSecond() {
    return operations / seconds;
  }

  public String toJson() {
    return fields().toString();
  }

  /** Returns the fields of the JSON line, to which a command may add. */
  public ObjectNode fields() {
    ObjectNode line = JSON.createObjectNode();
    line.put("system", system).put("op", operation).put("clients", clients);
    line.put("ops", operations).put("errors", errors).put("seconds", rounded(seconds, 10));
    line.put("opsPerSecond", rounded(perSecond(), 1));
    line.put("p50us", latency.getValueAtPercentile(50) / 1000);
    line.put("p99us", latency.getValueAtPercentile(99) / 1000);
    line.put("maxUs", latency.getMaxValue() / 1000);
    line.put("serverCpuMsPerOp", rounded(cpuMillisPerOperation(), 10_000));
    line.put("writtenBytesPerOp", servers.writtenBytes() / Math.max(1, operations));
    line.put("rssMb", servers.residentBytes() >> 20);
    line.put(
        "clientCpuMsPerOp", rounded((double) client.cpuMillis() / Math.max(1, operations), 10_000));
    return line;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%-10s %-4s %4d clients  %8.0f ops/s  p50 %7.2f ms  p99 %7.2f ms  %s  %d errors",
        system,
        operation,
        clients,
        perSecond(),
        latency.getValueAtPercentile(50) / 1e6,
        latency.getValueAtPercentile(99) / 1e6,
        serverCost(),
        errors);
  }

  /**
   * A running process has resident memory. Without any, no server was named or none could be read.
   */
  private String serverCost() {
    return servers.residentBytes() == 0
        ? "servers not measured"
        : String.format(
            Locale.ROOT,
            "%6.4f ms server CPU/op  %5d MB",
            cpuMillisPerOperation(),
            servers.residentBytes() >> 20);
  }

  private double cpuMillisPerOperation() {
    return operations == 0 ? 0 : (double) servers.cpuMillis() / operations;
  }

  private static double rounded(double value, double scale) {
    return Math.round(value * scale) / scale;
  }
}
