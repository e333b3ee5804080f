package io.quorate.placement.settings;

import io.quorate.placement.history.Retention;
import io.quorate.placement.schedule.Setting;
import io.quorate.proto.PlacementSettings;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Converts the form in which release 0.9 stores settings in {@code server/pd-settings}, and
 * exchanges them during a rolling upgrade. Pure.
 */
public final class ReleasedSettings {
  private ReleasedSettings() {}

  public static Map<String, String> read(PlacementSettings old) {
    Map<String, String> values = new TreeMap<>(old.getScheduleMap());
    if (old.hasRetentionMode()) {
      values.put(
          Settings.RETENTION,
          new Retention(Retention.Mode.valueOf(old.getRetentionMode()), old.getRetentionAmount())
              .text());
    }
    if (old.getUsersMayCompact()) {
      values.put(Settings.USERS_MAY_COMPACT, "true");
    }
    if (old.hasTokenTtlMs()) {
      values.put(Settings.TOKEN_TTL, Duration.ofMillis(old.getTokenTtlMs()).toSeconds() + "s");
    }
    if (old.getBackendQuota() != 0) {
      values.put(Settings.BACKEND_QUOTA, Long.toString(old.getBackendQuota()));
    }
    return values;
  }

  public static PlacementSettings write(Settings settings) {
    PlacementSettings.Builder old = PlacementSettings.newBuilder()
        .setUsersMayCompact(settings.usersMayCompact())
        .setBackendQuota(settings.backendQuota());
    Stream.of(Setting.values())
        .filter(settings.schedule()::isGiven)
        .forEach(setting -> old.putSchedule(setting.key(), settings.schedule().text(setting)));
    if (!settings.retention().equals(Retention.DEFAULT)) {
      old.setRetentionMode(settings.retention().mode().name())
          .setRetentionAmount(settings.retention().amount());
    }
    if (!settings.tokenTtl().equals(Settings.DEFAULTS.tokenTtl())) {
      old.setTokenTtlMs(settings.tokenTtl().toMillis());
    }
    return old.build();
  }
}
