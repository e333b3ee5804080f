package io.quorate.placement.node;

import io.quorate.api.Internal;
import io.quorate.placement.history.HistoryLimits;
import io.quorate.placement.history.Retention;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Setting;
import io.quorate.proto.PlacementSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives a new PD the settings of the leader. Its server has joined the cluster, and may lack the
 * options of a PD. With their defaults it would remove replicas and history when it leads. An
 * option that the server has changed from its default takes precedence. Pure.
 *
 * @hidden
 */
@Internal
public record InheritedSettings(PlacementSettings inherited) {
  /** Returns the settings of a PD that its operator has set. */
  public static PlacementSettings of(PlacementConfig config, PlacementParts parts) {
    PlacementSettings.Builder settings = PlacementSettings.newBuilder()
        .setUsersMayCompact(config.history().usersMayCompact())
        .setBackendQuota(parts.backendQuota());
    for (Setting setting : Setting.values()) {
      if (isSet(config.scheduleConfig(), setting)) {
        settings.putSchedule(setting.key(), config.scheduleConfig().text(setting));
      }
    }
    Retention retention = config.history().retention();
    if (!retention.equals(Retention.DEFAULT)) {
      settings.setRetentionMode(retention.mode().name()).setRetentionAmount(retention.amount());
    }
    if (!parts.tokenTtl().equals(PlacementParts.TOKEN_TTL)) {
      settings.setTokenTtlMs(parts.tokenTtl().toMillis());
    }
    return settings.build();
  }

  /** Every configuration has a number of replicas, so only another one shows a choice. */
  private static boolean isSet(ScheduleConfig config, Setting setting) {
    return setting == Setting.MAX_REPLICAS
        ? config.count(setting) != ScheduleConfig.defaults().count(setting)
        : config.isGiven(setting);
  }

  /**
   * Returns the server's configuration with the inherited settings.
   *
   * @throws IllegalArgumentException if they contradict its own ones
   */
  public PlacementConfig applyTo(PlacementConfig own) {
    Map<String, String> schedule = new HashMap<>(inherited.getScheduleMap());
    // A leader of a later release may have further settings.
    schedule
        .keySet()
        .removeIf(key -> Setting.named(key)
            .filter(setting -> !isSet(own.scheduleConfig(), setting))
            .isEmpty());
    HistoryLimits history = inherited.hasRetentionMode()
            && own.history().retention().equals(Retention.DEFAULT)
        ? HistoryLimits.of(new Retention(
            Retention.Mode.valueOf(inherited.getRetentionMode()), inherited.getRetentionAmount()))
        : own.history();
    PlacementConfig scheduled =
        schedule.isEmpty() ? own : own.withSchedules(own.scheduleConfig().with(schedule));
    return scheduled.withHistory(history.withUsersMayCompact(
        own.history().usersMayCompact() || inherited.getUsersMayCompact()));
  }

  public PlacementParts applyTo(PlacementParts own) {
    return own.withBackendQuota(
            own.backendQuota() == 0 ? inherited.getBackendQuota() : own.backendQuota())
        .withTokenTtl(
            inherited.hasTokenTtlMs() && own.tokenTtl().equals(PlacementParts.TOKEN_TTL)
                ? Duration.ofMillis(inherited.getTokenTtlMs())
                : own.tokenTtl());
  }
}
