package io.quorate.cli.local;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.Output;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate cluster stop}. */
@Command(
    name = "stop",
    description = "Stops the processes of a local cluster gracefully. The data is kept.")
final class ClusterStopCommand implements Callable<Integer> {
  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Directory of the cluster.")
  private Path directory = Path.of("");

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "20s",
      description = "Time for each process to stop before it is killed. Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ZERO;

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    ClusterHost cluster = new ClusterHost(directory.toAbsolutePath().normalize());
    DevDirectory dev = new DevDirectory(cluster);
    if (dev.running().isPresent()) {
      throw new IllegalArgumentException(
          "'quorate dev' runs the cluster in " + directory + ": stop it with Ctrl-C or SIGTERM");
    }
    // The added stores of a 'dev' that was killed may still be stopping.
    Optional<ClusterLayout> layout = cluster.layout().or(dev::layout);
    if (layout.isEmpty()) {
      throw new IllegalArgumentException("no cluster found in " + directory + ": check --dir");
    }
    int stopped = cluster.stop(layout.get(), timeout);
    output.print(Map.of("stopped", stopped), out -> out.println(stopped + " processes stopped"));
    return ExitCode.OK;
  }
}
