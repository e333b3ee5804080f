package io.quorate.bench.ycsb;

import io.quorate.cli.exit.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate bench chart}: combines the pages of several YCSB runs. */
@Command(
    name = "chart",
    description = "Lays the runs of several pages of 'bench ycsb --html' over each other.",
    mixinStandardHelpOptions = true)
public final class ChartCommand implements Callable<Integer> {
  @Parameters(paramLabel = "PAGE", arity = "1..*", description = "Pages of the runs.")
  private List<Path> pages = List.of();

  @Option(names = "--html", paramLabel = "FILE", required = true, description = "The new page.")
  private Path html = Path.of("");

  @Override
  public Integer call() throws IOException {
    ResultPage.requireWritable(html);
    Files.writeString(
        html,
        ResultPage.of(
            pages.stream().flatMap(page -> ResultPage.read(page).stream()).toList()));
    return ExitCode.OK;
  }
}
