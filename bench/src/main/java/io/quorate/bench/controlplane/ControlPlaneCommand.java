package io.quorate.bench.controlplane;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.LoadResult;
import io.quorate.bench.load.Pace;
import io.quorate.bench.setup.Measurement;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code quorate bench control-plane}: measures the load of Kubernetes on any server of etcd's API.
 */
@Command(
    name = "control-plane",
    description = {
      "Sends the load of Kubernetes' API servers through etcd's API, also to etcd: conditional updates of node leases, pods and events, watches with previous values, lists and compactions.",
      "Leaves its keys behind. Exits with 1 if an event is missing or wrong, or a request has failed."
    },
    mixinStandardHelpOptions = true)
public final class ControlPlaneCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--endpoints",
      split = ",",
      defaultValue = "127.0.0.1:2379",
      description =
          "Client addresses of the servers, without TLS: host:port,… (default ${DEFAULT-VALUE}).")
  private List<String> endpoints = List.of();

  @Mixin
  private ControlPlaneOptions options = new ControlPlaneOptions();

  @Mixin
  private Pace pace = new Pace();

  @Mixin
  private Measurement measurement = new Measurement();

  @Option(
      names = "--name",
      defaultValue = "quorate",
      description = "Name of the system in the result (default ${DEFAULT-VALUE}).")
  private String system = "";

  @Override
  public Integer call() throws InterruptedException {
    pace.check();
    try (ControlPlane plane = ControlPlane.start(endpoints, options)) {
      LoadGenerator loop = pace.start(plane);
      Thread.sleep(measurement.warmUp().toMillis());
      plane.takeEventDelays();
      LoadResult result =
          loop.measure(system, "control-plane", measurement.time(), measurement.pids());
      Histogram delays = plane.takeEventDelays();
      loop.stop();
      List<String> violations = plane.verify();
      print(result, delays, plane.counts(), violations);
      return violations.isEmpty() && loop.errors() == 0 && result.operations() > 0 ? 0 : 1;
    }
  }

  private void print(
      LoadResult result, Histogram delays, Map<String, Long> counts, List<String> violations) {
    PrintWriter out = spec.commandLine().getOut();
    if (measurement.json()) {
      ObjectNode line = result.fields();
      if (delays.getTotalCount() > 0) {
        line.put("eventP50us", delays.getValueAtPercentile(50) / 1000);
        line.put("eventP99us", delays.getValueAtPercentile(99) / 1000);
      }
      counts.forEach(line::put);
      violations.forEach(line.putArray("violations")::add);
      out.println(line);
    } else {
      out.println(result);
      if (delays.getTotalCount() > 0) {
        out.printf(
            Locale.ROOT,
            "from a write to its event: p50 %.2f ms  p99 %.2f ms%n",
            delays.getValueAtPercentile(50) / 1e6,
            delays.getValueAtPercentile(99) / 1e6);
      }
      out.println(counts);
      out.println(violations.isEmpty() ? "no event is missing" : String.join("\n", violations));
    }
    out.flush();
  }
}
