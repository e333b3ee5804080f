package io.quorate.cli;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Limits the help of {@code server run} to the options of a first cluster, unless the arguments ask
 * for all. Stateless.
 */
final class ShortHelp {
  /** Is no option of the command, since picocli allows only one that prints help. */
  static final String ALL = "--help-all";

  private static final String SECTION = "short";

  private static final List<String> OPTIONS = List.of(
      "--name",
      "--data-dir",
      "--initial-cluster",
      "--join",
      "--listen-peer-urls",
      "--listen-client-urls",
      "--advertise-client-urls",
      "--cluster-key",
      ConfigFile.OPTION);

  private ShortHelp() {}

  /** Selects the help that the command prints, and returns the arguments to execute it with. */
  static List<String> select(CommandSpec run, List<String> arguments) {
    run.usageMessage().abbreviateSynopsis(true);
    if (arguments.contains(ALL)) {
      Stream<String> others =
          arguments.stream().filter(word -> !List.of(ALL, "--help", "-h").contains(word));
      return Stream.concat(others, Stream.of("--help")).toList();
    }
    run.usageMessage().sectionKeys(List.of(SECTION)).sectionMap(Map.of(SECTION, ShortHelp::text));
    return arguments;
  }

  private static String text(Help help) {
    CommandSpec run = help.commandSpec();
    return help.synopsisHeading()
        + help.synopsis(help.synopsisHeadingLength())
        + help.description()
        + help.createHeading("%nOptions of a first cluster:%n")
        + help.optionListExcludingGroups(OPTIONS.stream()
            .map(name -> Objects.requireNonNull(run.findOption(name), name))
            .toList())
        + help.createHeading(
            "%nAll options, such as TLS, memory and zones: %s %s%n", run.qualifiedName(), ALL);
  }
}
