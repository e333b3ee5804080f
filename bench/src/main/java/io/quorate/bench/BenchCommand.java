package io.quorate.bench;

import io.quorate.bench.controlplane.ControlPlaneCommand;
import io.quorate.bench.load.LoadCommand;
import io.quorate.bench.ycsb.ChartCommand;
import io.quorate.bench.ycsb.YcsbCommand;
import picocli.CommandLine.Command;

/** {@code quorate bench}: the benchmarks of a release. The module lab extends it. */
@Command(
    name = "bench",
    description = "Benchmarks: YCSB, closed-loop load, and the load of Kubernetes.",
    mixinStandardHelpOptions = true,
    subcommands = {
      YcsbCommand.class,
      ChartCommand.class,
      LoadCommand.class,
      ControlPlaneCommand.class
    })
public class BenchCommand {}
