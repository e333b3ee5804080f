package io.quorate.cli.local;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** State of the processes of a local cluster at the time of its creation. */
final class ClusterReport {
  private final ClusterLayout layout;
  private final Map<String, Optional<Long>> pids = new LinkedHashMap<>();
  private final List<String> retired;

  /**
   * @param running returns the process that runs a store or PD
   * @param retired names of the stores that need not run
   */
  ClusterReport(
      ClusterLayout layout,
      Function<String, Optional<ProcessHandle>> running,
      List<String> retired) {
    this.layout = layout;
    this.retired = retired;
    layout.names().forEach(name -> pids.put(name, running.apply(name).map(ProcessHandle::pid)));
  }

  boolean allRun() {
    return pids.entrySet().stream()
        .allMatch(pid -> pid.getValue().isPresent() || retired.contains(pid.getKey()));
  }

  private String address(String name) {
    int number = ClusterLayout.numberOf(name);
    return name.startsWith("pd-") ? layout.pdAddress(number) : layout.storeAddress(number);
  }

  Map<String, Object> toJson() {
    List<Map<String, Object>> processes = new ArrayList<>();
    pids.forEach((name, pid) -> {
      Map<String, Object> process = new LinkedHashMap<>();
      process.put("name", name);
      process.put("address", address(name));
      process.put("running", pid.isPresent());
      pid.ifPresent(number -> process.put("pid", number));
      if (retired.contains(name)) {
        process.put("retired", true);
      }
      processes.add(process);
    });
    return Map.of("pd", layout.pdAddresses(), "processes", processes);
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    pids.forEach((name, pid) -> lines.add(String.format(
        "%-10s %-21s %s",
        name,
        address(name),
        pid.map(number -> "pid " + number).orElse("not running")
            + (retired.contains(name) ? " (retired)" : ""))));
    return lines;
  }
}
