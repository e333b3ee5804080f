package io.quorate.cli;

import io.quorate.cli.server.ScheduleOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Describes the options of the servers, as the command line defines them: a page of the manual, and
 * a configuration file for each server. Pure.
 */
final class OptionReference {
  /** The servers that a configuration file can be given to. */
  enum Server {
    SERVER("server", "server", "data-dir=/var/lib/quorate"),
    PD("pd", "placement driver", "data-dir=/var/lib/quorate/pd"),
    STORE("store", "store", "data-dir=/var/lib/quorate/store"),
    GATEWAY("gateway", "gateway", "");

    private final String command;
    private final String title;
    /** What must be set, with the value that the packages use. */
    private final String required;

    Server(String command, String title, String required) {
      this.command = command;
      this.title = title;
      this.required = required;
    }

    String command() {
      return command;
    }
  }

  private static final Set<String> NOT_IN_FILES = Set.of("--help", "--version", "--config");
  private static final Pattern ENVIRONMENT = Pattern.compile("\\$\\{env:\\w+:-(.*)}");
  private static final String TABLE_HEAD =
      "\n## List of options\n\n| option | value | processes | meaning |\n|---|---|---|---|\n";
  private static final int COMMENT_COLUMNS = 100;

  private OptionReference() {}

  private static List<OptionSpec> options(CommandLine root, Server server) {
    CommandSpec run = Objects.requireNonNull(
            Objects.requireNonNull(root.getSubcommands().get(server.command))
                .getSubcommands()
                .get("run"))
        .getCommandSpec();
    return run.options().stream()
        .filter(option -> !option.hidden() && !NOT_IN_FILES.contains(option.longestName()))
        .sorted(Comparator.comparing(GroupedHelp::isTuning))
        .toList();
  }

  private static String name(OptionSpec option) {
    return option.longestName().substring("--".length());
  }

  /** Empty if it has none; for one that is taken from the environment what holds without. */
  private static String defaultOf(ArgSpec option) {
    return ENVIRONMENT
        .matcher(Objects.requireNonNullElse(option.defaultValue(), ""))
        .replaceFirst("$1");
  }

  private static String text(ArgSpec option) {
    String byDefault = defaultOf(option);
    return String.join(" ", option.description())
        .replace("${DEFAULT-VALUE}", byDefault)
        .replace("%%", "%");
  }

  private record Row(String name, String value, String meaning) {}

  /**
   * Returns the table of the manual, which lists each option with the processes that have it. It
   * omits those for tuning. An option whose meaning differs between the processes has adjacent
   * rows.
   */
  static String table(CommandLine root) {
    Map<String, Map<Row, List<String>>> byName = new LinkedHashMap<>();
    for (Server server : Server.values()) {
      for (OptionSpec option : options(root, server)) {
        if (!GroupedHelp.isTuning(option)) {
          String value = option.arity().max() == 0 ? "true, false" : option.paramLabel();
          byName
              .computeIfAbsent(name(option), first -> new LinkedHashMap<>())
              .computeIfAbsent(
                  new Row(name(option), cell(value), cell(text(option))),
                  first -> new ArrayList<>())
              .add(server.command);
        }
      }
    }
    StringBuilder table = new StringBuilder(TABLE_HEAD);
    for (Map<Row, List<String>> rows : byName.values()) {
      rows.forEach((row, processes) -> table.append("| `" + row.name() + "` | " + row.value()
          + " | "
          + (processes.size() == Server.values().length ? "all" : String.join(", ", processes))
          + " | " + row.meaning() + " |\n"));
    }
    return table.toString();
  }

  static String cell(String text) {
    return text.replace("|", "\\|").replace("<", "&lt;").replace("\n", " ");
  }

  /** A configuration file with every option as a comment, except those that must be set. */
  static String file(CommandLine root, Server server) {
    StringBuilder file = new StringBuilder(
        "# Options of a " + server.title + ": quorate "
            + server.command + " run --config FILE\n"
            + "# Remove the # before an option to change it. The command line has precedence over this file.\n");
    for (OptionSpec option : options(root, server)) {
      file.append('\n');
      wrap(text(option)).forEach(line -> file.append("# ").append(line).append('\n'));
      String setting = server.required.startsWith(name(option) + "=")
          ? server.required
          : "#" + name(option) + "=" + example(option);
      file.append(setting).append('\n');
    }
    return file.toString();
  }

  /** The default, or else what kind of value belongs there. */
  private static String example(OptionSpec option) {
    String value = ScheduleOptions.defaultOf(name(option)).orElse(defaultOf(option));
    if (!value.isEmpty()) {
      return value;
    }
    return option.arity().max() == 0 ? "false" : option.paramLabel();
  }

  private static List<String> wrap(String text) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String word : text.split("\\s+", 0)) {
      if (line.length() > 0 && line.length() + 1 + word.length() > COMMENT_COLUMNS) {
        lines.add(line.toString());
        line.setLength(0);
      }
      line.append(line.length() == 0 ? "" : " ").append(word);
    }
    lines.add(line.toString());
    return lines;
  }
}
