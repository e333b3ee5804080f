package io.quorate.cli.local;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.Output;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate cluster status}. */
@Command(
    name = "status",
    description =
        "Prints which processes of a local cluster are running. Exits with 1 if one is not running, unless it is a retired store.")
final class ClusterStatusCommand implements Callable<Integer> {
  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Directory of the cluster.")
  private Path directory = Path.of("");

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    ClusterHost cluster = new ClusterHost(directory.toAbsolutePath().normalize());
    DevDirectory dev = new DevDirectory(cluster);
    ClusterLayout layout = dev.running()
        .or(cluster::layout)
        .or(dev::layout)
        .orElseThrow(() ->
            new IllegalArgumentException("no cluster found in " + directory + ": check --dir"));
    Optional<ProcessHandle> owner = dev.owner();
    // 'dev' itself runs the placement drivers, and the stores that it had at its start.
    Function<String, Optional<ProcessHandle>> running = name -> cluster
        .process(name)
        .running()
        .or(() -> owner.filter(process ->
            name.startsWith("pd-") || ClusterLayout.numberOf(name) <= layout.bootstrapStores()));
    long pds = IntStream.rangeClosed(1, layout.pds())
        .filter(member -> running.apply(layout.pdName(member)).isPresent())
        .count();
    boolean queriesPd = layout.basePort() != 0
        && pds > layout.pds() / 2
        && (owner.isPresent() || !new ClusterReport(layout, running, List.of()).allRun());
    ClusterReport report = new ClusterReport(
        layout, running, queriesPd ? new ClusterWatchLoop(cluster, layout).retired() : List.of());
    output.print(report.toJson(), out -> report.lines().forEach(out::println));
    return report.allRun() ? ExitCode.OK : ExitCode.NO;
  }
}
