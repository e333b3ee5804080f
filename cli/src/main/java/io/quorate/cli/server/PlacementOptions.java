package io.quorate.cli.server;

import io.quorate.cli.text.Quantities;
import io.quorate.client.trace.ConfiguredTracer;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.schedule.Setting;
import io.quorate.placement.settings.Settings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/**
 * Options of a placement driver that do not depend on the form of its process. Filled in by
 * picocli.
 */
final class PlacementOptions {
  @Option(
      names = "--auth-token-ttl",
      paramLabel = "TIME",
      defaultValue = "5m",
      description =
          "Validity of a user's token after its last use. Default: ${DEFAULT-VALUE}, as in etcd.")
  private Duration authTokenTtl = Duration.ZERO;

  @Option(
      names = "--quota-backend-bytes",
      paramLabel = "SIZE",
      defaultValue = "0",
      converter = Quota.class,
      description =
          "Size of the live keys and values of the namespace 'default' from which writes are refused with NOSPACE. Default: no limit.")
  private long backendQuota;

  @Mixin
  private RetentionOptions retention = new RetentionOptions();

  @Mixin
  private InitialRegionOptions initialRegions = new InitialRegionOptions();

  /**
   * Returns the settings of the cluster that the command line, its file or its environment gives,
   * also those with their default values.
   *
   * @throws IllegalArgumentException if they are invalid
   */
  Map<String, String> options(CommandSpec command) {
    Map<String, String> given = new HashMap<>();
    Map<String, String> all = new Settings(
            ScheduleOptions.limits(command)
                .with(
                    Setting.MAX_REPLICAS,
                    Integer.toString(initialRegions.initialRegions().replicas())),
            retention.limits().retention(),
            retention.limits().usersMayCompact(),
            authTokenTtl,
            backendQuota)
        .texts();
    all.forEach((name, text) -> {
      if (isGiven(command, name)
          || (name.equals(Settings.RETENTION) && isGiven(command, "auto-compaction-mode"))) {
        given.put(name, text);
      }
    });
    return given;
  }

  private static boolean isGiven(CommandSpec command, String name) {
    OptionSpec option = command.findOption("--" + name);
    IDefaultValueProvider file = command.defaultValueProvider();
    try {
      // The rehearsal parses a command without the options of the schedulers.
      return option != null
          && (!option.originalStringValues().isEmpty()
              || (file != null && file.defaultValue(option) != null));
    } catch (Exception e) { // The interface declares it.
      throw new IllegalStateException(e);
    }
  }

  /**
   * @param command has the options of {@link ScheduleOptions}
   * @param bootstrapStores stores that a new cluster waits for
   */
  PlacementConfig applyTo(
      PlacementConfig config, CommandSpec command, RaftProcessOptions raft, int bootstrapStores) {
    return config
        .withSchedules(ScheduleOptions.limits(command))
        .withHistory(retention.limits())
        .withRaftSilence(raft.silence())
        .withTracer(ConfiguredTracer.get())
        .withTimings(raft.electionTimeout(), config.tick())
        .withBootstrap(
            bootstrapStores,
            initialRegions.initialRegions().keys(),
            initialRegions.initialRegions().replicas());
  }

  /** As in etcd, a negative number means no quota. */
  static final class Quota implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return text.matches("-\\d+") ? 0 : Quantities.bytes(text);
    }
  }
}
