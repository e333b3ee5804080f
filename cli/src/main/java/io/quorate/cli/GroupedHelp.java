package io.quorate.cli;

import io.quorate.placement.schedule.Setting;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Shows first the commands and options that most users need. The generated pages have the same
 * order. Used for one help text.
 */
final class GroupedHelp extends Help {
  /** The groups of commands, in the order of the help. */
  enum Group {
    START("Run a cluster", "dev|server|status|console|cluster"),
    KEYS(
        "Keys",
        "get|put|del|range|txn|watch|lease|lock|elect|import|get-all|put-all|add|min|max|append"),
    USERS("Users and namespaces", "user|role|auth|namespace"),
    COPIES("Backup and migration", "backup|restore|verify|archive|changes|mirror|migrate"),
    /** All commands that are in no other group. */
    OPERATIONS("Operations", ""),
    BENCHMARKS("Benchmarks", "bench"),
    FAULT_TESTS("Fault tests", "soak.*");

    private final String title;
    private final String names;

    Group(String title, String names) {
      this.title = title;
      this.names = names;
    }

    String title() {
      return title;
    }

    /** Returns its commands that the help shows, in the order of its names. */
    List<CommandSpec> in(CommandSpec root) {
      List<String> order = List.of(names.split("\\|", -1));
      return root.subcommands().values().stream()
          .distinct()
          .map(CommandLine::getCommandSpec)
          .filter(command -> !command.usageMessage().hidden() && of(command.name()) == this)
          .sorted(Comparator.comparingInt(command -> Math.max(0, order.indexOf(command.name()))))
          .toList();
    }

    private static Group of(String name) {
      return Stream.of(values())
          .filter(group -> name.matches(group.names))
          .findFirst()
          .orElse(OPERATIONS);
    }
  }

  static final String TUNING = "Tuning; the defaults suit most clusters";

  private static final Pattern TUNING_OPTIONS = Pattern.compile(
      "--(raft-.*|grpc-keepalive-.*|disk-stall-timeout|pd-timeout|cache-bytes|wal-bypass-after|max-stream-requests|max-queued-bytes"
          + "|request-memory.*|region-(max-)?split-.*|split-load-.*|snapshot-install-retries|split-even|key-prefix)");

  private static final List<Setting> USUAL_SETTINGS = List.of(
      Setting.MAX_REPLICAS,
      Setting.LOCATION_LABELS,
      Setting.ISOLATION_LEVEL,
      Setting.MAX_STORE_DOWN_TIME);

  private static final List<String> USUAL_BENCHMARKS =
      List.of("ycsb", "chart", "load", "control-plane");

  GroupedHelp(CommandSpec command, ColorScheme colors) {
    super(command, colors);
  }

  /** Returns whether an option of a server is one that few operators change. */
  static boolean isTuning(OptionSpec option) {
    return TUNING_OPTIONS.matcher(option.longestName()).matches()
        || Stream.of(Setting.values())
            .anyMatch(setting -> option.longestName().equals("--" + setting.key())
                && !USUAL_SETTINGS.contains(setting));
  }

  @Override
  public String commandListHeading(Object... parameters) {
    return commandSpec().parent() == null || isBench() ? "" : super.commandListHeading(parameters);
  }

  @Override
  public String commandList() {
    if (isBench()) {
      return benchList();
    }
    if (commandSpec().parent() != null) {
      return super.commandList();
    }
    StringBuilder text = new StringBuilder();
    for (Group group : Group.values()) {
      Map<String, Help> commands = new LinkedHashMap<>();
      group
          .in(commandSpec())
          .forEach(command -> commands.put(command.name(), new Help(command, colorScheme())));
      if (!commands.isEmpty()) {
        text.append(createHeading("%n%s:%n", group.title())).append(commandList(commands));
      }
    }
    return text.toString();
  }

  private boolean isBench() {
    return commandSpec().qualifiedName().equals("quorate bench");
  }

  private String benchList() {
    Map<String, Help> usual = new LinkedHashMap<>();
    Map<String, Help> others = new LinkedHashMap<>();
    subcommands()
        .forEach(
            (name, help) -> (USUAL_BENCHMARKS.contains(help.commandSpec().name()) ? usual : others)
                .put(name, help));
    return createHeading("%nMeasure your cluster:%n")
        + commandList(usual)
        + (others.isEmpty()
            ? ""
            : createHeading("%nFor work on Quorate itself:%n") + commandList(others));
  }

  @Override
  public String optionList() {
    if (commandSpec().findOption(ConfigFile.OPTION) == null) {
      return super.optionList();
    }
    Map<Boolean, List<OptionSpec>> tuning = commandSpec().options().stream()
        .filter(option -> !option.hidden())
        .collect(Collectors.partitioningBy(GroupedHelp::isTuning));
    return optionListExcludingGroups(tuning.getOrDefault(false, List.of()))
        + optionListGroupSections()
        + createHeading("%n%s:%n", TUNING)
        + optionListExcludingGroups(tuning.getOrDefault(true, List.of()));
  }
}
