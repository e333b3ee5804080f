package io.quorate.cli.local;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.Output;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate cluster status}. */
@Command(
    name = "status",
    description =
        "Prints which processes of a local cluster are running. Exits with 1 if one is not running.")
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
    Optional<ClusterLayout> layout = cluster.layout();
    if (layout.isEmpty()) {
      throw new IllegalArgumentException("no cluster found in " + directory + ": check --dir");
    }
    ClusterReport report = new ClusterReport(cluster, layout.get());
    output.print(report.toJson(), out -> report.lines().forEach(out::println));
    return report.allRun() ? ExitCode.OK : ExitCode.NO;
  }
}
