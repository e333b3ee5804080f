package io.quorate.cli.server;

import io.quorate.cli.text.Quantities;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Setting;
import io.quorate.placement.settings.Settings;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * Creates the scheduler options of {@code pd run} from the list of {@link Setting}s, which contains
 * their names, defaults and descriptions.
 */
public final class ScheduleOptions {
  private ScheduleOptions() {}

  /** Adds the options to the {@code run} subcommand of {@code pd} or {@code server}. */
  public static void addTo(@Nullable CommandLine parent) {
    CommandSpec run = Objects.requireNonNull(
            Objects.requireNonNull(parent).getSubcommands().get("run"))
        .getCommandSpec();
    for (Setting setting : Setting.values()) {
      // This option also applies to new clusters and already exists.
      if (setting == Setting.MAX_REPLICAS) {
        continue;
      }
      String byDefault = setting.byDefault().isEmpty() ? "none" : setting.byDefault();
      run.addOption(OptionSpec.builder("--" + setting.key())
          .type(String.class)
          .paramLabel(setting.kind().placeholder())
          .description((setting.description() + " Default: " + byDefault + ".").replace("%", "%%"))
          .build());
    }
  }

  /**
   * Returns the default of a setting. Its option has none, so that it shows whether it was given.
   */
  public static Optional<String> defaultOf(String option) {
    return Setting.named(option).map(Setting::byDefault);
  }

  /** Returns the values from the command line and the file. Other settings stay unset. */
  static ScheduleConfig limits(CommandSpec run) {
    Map<String, String> given = new HashMap<>();
    for (Setting setting : Setting.values()) {
      OptionSpec option = run.findOption("--" + setting.key());
      if (option != null && option.getValue() instanceof String text) {
        given.put(setting.key(), withOneUnit(setting.kind(), text));
      }
    }
    return ScheduleConfig.defaults().with(given);
  }

  /** Returns the value of any setting of the cluster in the form that PD takes. */
  public static String normalized(String name, String text) {
    return switch (name) {
      case Settings.RETENTION -> RetentionOptions.withOneUnit(text);
      case Settings.TOKEN_TTL -> Quantities.duration(text).toSeconds() + "s";
      case Settings.BACKEND_QUOTA -> new PlacementOptions.Quota().convert(text).toString();
      default ->
        Setting.named(name).map(setting -> withOneUnit(setting.kind(), text)).orElse(text);
    };
  }

  /** Lets the settings take the same durations and sizes as the other options. */
  private static String withOneUnit(Setting.Kind kind, String text) {
    try {
      return switch (kind) {
        case TIME -> Quantities.withOneUnit(Quantities.duration(text));
        case BYTES -> Long.toString(Quantities.bytes(text));
        default -> text;
      };
    } catch (TypeConversionException e) {
      // The message of the scheduler names the setting.
      return text;
    }
  }
}
