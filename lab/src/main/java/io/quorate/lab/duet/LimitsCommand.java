package io.quorate.lab.duet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate bench limits}: judges the figures that {@code bench/regression} has recorded. */
@Command(
    name = "limits",
    hidden = true,
    description = {
      "Compares the figures of two builds. Run it with bench/regression.",
      "Exits with 1 if a figure exceeds its limit, and with 5 if a build lacks one."
    },
    mixinStandardHelpOptions = true)
public final class LimitsCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "Lines of PART|NAME|old or new|NUMBER.")
  private Path file = Path.of("");

  @Override
  public Integer call() throws IOException {
    List<Figure> figures = Figure.parse(Files.readAllLines(file));
    System.out.println(Figure.HEADER);
    figures.forEach(figure -> System.out.println(figure.row()));
    return Figure.verdict(figures).exitCode();
  }
}
