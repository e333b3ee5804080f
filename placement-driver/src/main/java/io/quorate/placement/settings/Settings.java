package io.quorate.placement.settings;

import io.quorate.placement.history.Retention;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Setting;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings that apply to the whole cluster. Each has the name of its option. Immutable.
 *
 * @param usersMayCompact whether every authenticated user may compact; otherwise only root may
 * @param tokenTtl how long a user's token stays valid after its last use
 * @param backendQuota quota of the namespace {@code default} in bytes, unless it has its own; 0:
 *     none
 */
public record Settings(
    ScheduleConfig schedule,
    Retention retention,
    boolean usersMayCompact,
    Duration tokenTtl,
    long backendQuota) {
  public static final String RETENTION = "auto-compaction-retention";
  public static final String USERS_MAY_COMPACT = "users-may-compact";
  public static final String TOKEN_TTL = "auth-token-ttl";
  public static final String BACKEND_QUOTA = "quota-backend-bytes";

  private static final Duration TOKEN_TTL_MAX = Duration.ofDays(365);

  /** The validity of tokens is that of etcd. */
  public static final Settings DEFAULTS =
      new Settings(ScheduleConfig.defaults(), Retention.DEFAULT, false, Duration.ofMinutes(5), 0);

  /** Limits the record that each heartbeat of PD carries. */
  private static final int VALUE_CHARS_MAX = 4_096;

  public Settings {
    if (tokenTtl.toSeconds() < 1 || tokenTtl.compareTo(TOKEN_TTL_MAX) > 0) {
      throw new IllegalArgumentException(
          "--auth-token-ttl must be 1 s to 365 days, not " + tokenTtl.toMillis() + " ms");
    }
  }

  /**
   * Returns the defaults with these values.
   *
   * @throws IllegalArgumentException if a name is unknown, a value is invalid, or two contradict
   *     each other
   */
  public static Settings of(Map<String, String> values) {
    values.forEach((name, text) -> {
      if (text.length() > VALUE_CHARS_MAX) {
        throw new IllegalArgumentException(
            "--" + name + " has more than " + VALUE_CHARS_MAX + " characters");
      }
    });
    Map<String, String> all = DEFAULTS.texts();
    all.putAll(values);
    Map<String, String> schedule = new HashMap<>(values);
    schedule.keySet().removeAll(List.of(RETENTION, USERS_MAY_COMPACT, TOKEN_TTL, BACKEND_QUOTA));
    return new Settings(
        ScheduleConfig.defaults().with(schedule),
        Retention.parse(all.getOrDefault(RETENTION, "")),
        Boolean.parseBoolean(part(all, USERS_MAY_COMPACT, "(true|false)", "true or false")),
        Duration.ofSeconds(
            Long.parseLong(part(all, TOKEN_TTL, "(\\d{1,12})s", "a time like 300s"))),
        Long.parseLong(part(all, BACKEND_QUOTA, "(\\d{1,18})", "a size like 8GiB")));
  }

  private static String part(
      Map<String, String> values, String name, String form, String expected) {
    String text = values.getOrDefault(name, "");
    Matcher parts = Pattern.compile(form).matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "--" + name + " is '" + text + "': it must be " + expected);
    }
    return parts.group(1);
  }

  /** Like {@link #of}; empty if the values are invalid. */
  public static Optional<Settings> ifValid(Map<String, String> values) {
    try {
      return Optional.of(of(values));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns a new map with every setting, as {@link #of} takes them. */
  public Map<String, String> texts() {
    Map<String, String> texts = new LinkedHashMap<>();
    texts.put(RETENTION, retention.text());
    texts.put(USERS_MAY_COMPACT, Boolean.toString(usersMayCompact));
    texts.put(TOKEN_TTL, tokenTtl.toSeconds() + "s");
    texts.put(BACKEND_QUOTA, Long.toString(backendQuota));
    Stream.of(Setting.values())
        .forEach(setting -> texts.put(setting.key(), schedule.text(setting)));
    return texts;
  }

  /** Returns whether the setting has this value, however it is written. */
  public boolean has(String name, String text) {
    Map<String, String> changed = texts();
    return text.equals(changed.put(name, text)) || ifValid(changed).equals(Optional.of(this));
  }
}
