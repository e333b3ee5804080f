package io.quorate.cli;

import io.quorate.cli.GroupedHelp.Group;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Describes all commands, as the command line defines them, in a page of the manual. Pure. */
final class CommandReference {
  /** Options that most commands have. The page describes them once, as {@code get} has them. */
  private final List<OptionSpec> shared;

  /** The command under which the page describes an option, by the option's row. */
  private final Map<String, String> describedUnder = new HashMap<>();

  private final StringBuilder page = new StringBuilder();

  private CommandReference(CommandLine root) {
    CommandSpec get = Objects.requireNonNull(root.getSubcommands().get("get")).getCommandSpec();
    this.shared = get.mixins().values().stream()
        .flatMap(mixin -> mixin.options().stream())
        .filter(option -> !option.usageHelp() && !option.versionHelp() && !option.hidden())
        .toList();
  }

  /** Returns the commands below a command that its help shows, each before its own subcommands. */
  static Stream<CommandSpec> below(CommandLine command) {
    return command.getSubcommands().values().stream()
        .distinct()
        .filter(sub -> !sub.getCommandSpec().usageMessage().hidden())
        .flatMap(sub -> Stream.concat(Stream.of(sub.getCommandSpec()), below(sub)));
  }

  static String page(CommandLine root) {
    return new CommandReference(root).write(root.getCommandSpec());
  }

  private String write(CommandSpec root) {
    page.append("""
        # Commands

        The build generates this page from the command line; `quorate COMMAND --help` prints the same.
        `quorate server run --help` shows only the options of a first cluster, and `--help-all` shows all.
        [Exit codes](monitoring.md#exit-codes) are the same for all commands.

        """);
    page.append("| purpose | commands |\n|---|---|\n");
    List<Group> groups =
        Stream.of(Group.values()).filter(group -> group != Group.TESTS).toList();
    groups.forEach(group -> page.append("| " + group.title() + " | ")
        .append(group.in(root).stream()
            .map(command -> "[" + command.name() + "](#quorate-" + command.name() + ")")
            .collect(Collectors.joining(", ")))
        .append(" |\n"));
    page.append("\n## Options of the client\n");
    table(shared);
    groups.stream().flatMap(group -> withSubcommands(group, root)).forEach(this::describe);
    page.append("\n## " + Group.TESTS.title())
        .append("\n\nTheir `--help` lists the options.\n\n| command | purpose |\n|---|---|\n");
    withSubcommands(Group.TESTS, root)
        .filter(command -> command.subcommands().isEmpty())
        .forEach(command ->
            page.append("| `" + command.qualifiedName() + "` | " + description(command) + " |\n"));
    return page.toString();
  }

  private static Stream<CommandSpec> withSubcommands(Group group, CommandSpec root) {
    return group.in(root).stream()
        .flatMap(command -> Stream.concat(Stream.of(command), below(command.commandLine())));
  }

  private static String description(CommandSpec command) {
    return OptionReference.cell(String.join(" ", command.usageMessage().description())
        .replace("%n", " ")
        .replace("%%", "%")
        .strip());
  }

  private void describe(CommandSpec command) {
    page.append(command.parent().parent() == null ? "\n## " : "\n### ")
        .append(command.qualifiedName())
        .append("\n\n");
    page.append(description(command)).append('\n');
    if (command.findOption(ConfigFile.OPTION) != null) {
      page.append("\nIts options are in the [list for servers](options.md#all-options).\n");
      return;
    }
    List<ArgSpec> own = new ArrayList<>(command.positionalParameters());
    List<String> common = new ArrayList<>();
    Map<String, List<String>> repeated = new LinkedHashMap<>();
    for (OptionSpec option : command.options()) {
      if (NotationOptions.isListed(command, option)
          && !option.usageHelp()
          && !option.versionHelp()) {
        String name = "`" + option.longestName() + "`";
        if (shared.stream().anyMatch(other -> row(other).equals(row(option)))) {
          common.add(name);
        } else if (describedUnder.containsKey(row(option)) && !isRequired(option)) {
          repeated
              .computeIfAbsent(describedUnder.get(row(option)), first -> new ArrayList<>())
              .add(name);
        } else {
          describedUnder.put(row(option), command.qualifiedName());
          own.add(option);
        }
      }
    }
    table(own);
    repeated.forEach((other, names) -> page.append("\nAs for [" + other + "](#"
        + other.replace(' ', '-') + "): " + String.join(", ", names) + ".\n"));
    if (!common.isEmpty()) {
      page.append("\n[Options of the client](#options-of-the-client): ")
          .append(common.size() == shared.size() ? "all" : String.join(", ", common))
          .append(".\n");
    }
  }

  private void table(List<? extends ArgSpec> arguments) {
    if (!arguments.isEmpty()) {
      page.append("\n| argument | meaning |\n|---|---|\n");
      arguments.forEach(argument -> page.append(row(argument)));
    }
  }

  private static boolean isRequired(ArgSpec argument) {
    return argument.isOption() && argument.required() && argument.group() == null;
  }

  private static String row(ArgSpec argument) {
    String name = argument.paramLabel();
    if (argument instanceof OptionSpec option) {
      name = String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + name);
    } else {
      name += argument.arity().max() > 1 ? "…" : "";
      name = argument.arity().min() == 0 ? "[" + name + "]" : name;
    }
    return "| `" + name.replace("|", "\\|") + "` | " + (isRequired(argument) ? "Required. " : "")
        + OptionReference.cell(OptionReference.text(argument)) + " |\n";
  }
}
