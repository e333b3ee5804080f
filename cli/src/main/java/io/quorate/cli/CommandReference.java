package io.quorate.cli;

import io.quorate.cli.GroupedHelp.Group;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Lists the commands, as the command line defines them, in a page of the manual. Pure. */
final class CommandReference {
  private static final String HEAD = """
      # Commands

      `quorate COMMAND --help` explains a command and its options. All commands have the same [exit codes](monitoring.md#exit-codes),
      and read the address of the cluster and their login from the same [variables](options.md#environment).
      `quorate bench --help` lists the benchmarks, such as [YCSB](ycsb.md).

      <!-- The build generates this page from the command line. -->
      """;

  private static final Pattern AFTER_SENTENCE = Pattern.compile("(?<=\\.)\\s+");

  private CommandReference() {}

  /** Returns the commands below a command that its help shows, each before its own subcommands. */
  static Stream<CommandSpec> below(CommandLine command) {
    return command.getSubcommands().values().stream()
        .distinct()
        .filter(sub -> !sub.getCommandSpec().usageMessage().hidden())
        .flatMap(sub -> Stream.concat(Stream.of(sub.getCommandSpec()), below(sub)));
  }

  static String page(CommandLine root) {
    StringBuilder page = new StringBuilder(HEAD);
    for (Group group : Group.values()) {
      if (group != Group.BENCHMARKS && group != Group.FAULT_TESTS) {
        page.append("\n## " + group.title() + "\n\n| command | purpose |\n|---|---|\n");
        group.in(root.getCommandSpec()).stream()
            .flatMap(command -> Stream.concat(Stream.of(command), below(command.commandLine())))
            .filter(CommandReference::runsByItself)
            .forEach(command -> page.append(row(command)));
      }
    }
    return page.toString();
  }

  /** A command with subcommands only groups them, unless it takes arguments, as archive does. */
  private static boolean runsByItself(CommandSpec command) {
    return command.subcommands().isEmpty() || !command.positionalParameters().isEmpty();
  }

  /** The purpose is the first sentence of the command's help. */
  private static String row(CommandSpec command) {
    String description = String.join(" ", command.usageMessage().description())
        .replace("%n", " ")
        .replace("%%", "%")
        .strip();
    String name = command.qualifiedName().substring(command.root().name().length() + 1);
    return "| `" + name + "` | " + OptionReference.cell(AFTER_SENTENCE.split(description, 2)[0])
        + " |\n";
  }
}
