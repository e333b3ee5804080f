package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.PlacementChange;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.server.ScheduleOptions;
import io.quorate.proto.SettingStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate settings …}: shows and changes the settings of the cluster. */
@Command(
    name = "settings",
    description =
        "Show or change the settings of the cluster, such as the number of replicas and the retention of history.")
public final class SettingsCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing: list, set or unset");
  }

  @Command(
      name = "list",
      description =
          "Prints each setting with its value, and whether an option or a command has set it.")
  int list(@Mixin ClientOptions cluster, @Mixin Output output) {
    print(output, cluster.withPlacement(pd -> pd.admin().listSettings().join()));
    return ExitCode.OK;
  }

  @Command(
      name = "set",
      description =
          "Changes settings at once, without a restart. Options of the servers no longer change them.")
  int set(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(
              arity = "1..*",
              paramLabel = "NAME=VALUE",
              description =
                  "The name and the value of an option of 'server run', such as max-replicas=5. A retention in revisions is written as 1000revisions.")
          Map<String, String> values) {
    Map<String, String> set = new HashMap<>();
    values.forEach((name, text) -> set.put(name, ScheduleOptions.normalized(name, text)));
    return change(cluster, output, set, List.of());
  }

  @Command(
      name = "unset",
      description =
          "Returns settings to the options of the placement drivers, or else to their defaults.")
  int unset(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(arity = "1..*", paramLabel = "NAME", description = "See 'settings list'.")
          List<String> names) {
    return change(cluster, output, Map.of(), names);
  }

  private static int change(
      ClientOptions cluster, Output output, Map<String, String> set, List<String> unset) {
    List<SettingStatus> all =
        cluster.withPlacement(pd -> PlacementChange.await(pd.admin().changeSettings(set, unset)));
    print(
        output,
        all.stream()
            .filter(
                setting -> set.containsKey(setting.getName()) || unset.contains(setting.getName()))
            .toList());
    return ExitCode.OK;
  }

  private static void print(Output output, List<SettingStatus> settings) {
    output.print(
        settings.stream()
            .map(setting -> Map.of(
                "name", setting.getName(), "value", setting.getValue(), "source", source(setting)))
            .map(TreeMap::new)
            .toList(),
        out -> {
          Table table = new Table("%-28s %-8s %s").row("setting", "set by", "value");
          settings.forEach(
              setting -> table.row(setting.getName(), source(setting), setting.getValue()));
          table.print(out);
        });
  }

  private static String source(SettingStatus setting) {
    return setting.getSource().name().toLowerCase(Locale.ROOT);
  }
}
