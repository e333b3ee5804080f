package io.quorate.placement.schedule;

import io.quorate.placement.registry.LivenessLimits;
import io.quorate.placement.registry.RegistryLimits;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Settings of the schedulers: a parsed and checked value for every {@link Setting}. Immutable. */
public final class ScheduleConfig {
  private static final Pattern NUMBER_AND_UNIT = Pattern.compile("(\\d{1,12})\\s*([A-Za-z]*)");
  private static final Map<String, Long> MILLIS =
      Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
  private static final Map<String, Long> BYTES =
      Map.of("", 1L, "b", 1L, "kib", 1L << 10, "mib", 1L << 20, "gib", 1L << 30);
  private static final ScheduleConfig DEFAULTS = new ScheduleConfig(Map.of());

  private final Map<Setting, String> given = new EnumMap<>(Setting.class);
  private final Map<Setting, String> texts;
  private final Map<Setting, Double> numbers = new EnumMap<>(Setting.class);
  private final Map<Setting, List<String>> names = new EnumMap<>(Setting.class);

  private ScheduleConfig(Map<Setting, String> given) {
    Map<Setting, String> all = new EnumMap<>(Setting.class);
    for (Setting setting : Setting.values()) {
      String text = given.getOrDefault(setting, setting.byDefault()).strip();
      all.put(setting, text);
      if (given.containsKey(setting)) {
        this.given.put(setting, text);
      }
      read(setting, text);
    }
    texts = Map.copyOf(all);
    check();
  }

  public static ScheduleConfig defaults() {
    return DEFAULTS;
  }

  /**
   * Returns a copy with one changed setting. Throws {@link IllegalArgumentException} with a
   * one-line message if the value is invalid.
   */
  public ScheduleConfig with(Setting setting, String text) {
    Map<Setting, String> changed = new EnumMap<>(given);
    changed.put(setting, text);
    return new ScheduleConfig(changed);
  }

  /** Returns a copy with these settings, given by their keys. Other settings keep their values. */
  public ScheduleConfig with(Map<String, String> byKey) {
    Map<Setting, String> changed = new EnumMap<>(given);
    byKey.forEach((key, text) -> changed.put(
        Setting.named(key)
            .orElseThrow(() -> new IllegalArgumentException("no setting is named '" + key + "'")),
        text));
    return new ScheduleConfig(changed);
  }

  private void read(Setting setting, String text) {
    switch (setting.kind()) {
      case NAMES ->
        names.put(setting, text.isEmpty() ? List.of() : List.of(text.split("\\s*,\\s*", -1)));
      case FLAG -> {
        if (!text.equals("true") && !text.equals("false")) {
          throw wrong(setting, text, "true or false");
        }
        numbers.put(setting, text.equals("true") ? 1.0 : 0.0);
      }
      case TIME ->
        bounded(setting, text, scaled(setting, text, MILLIS, "a time like 300ms, 5s, 2m"));
      case BYTES ->
        bounded(setting, text, scaled(setting, text, BYTES, "a size like 512KiB, 64MiB"));
      case COUNT, RATIO -> {
        double number;
        try {
          number = setting.kind() == Setting.Kind.COUNT
              ? (double) Long.parseLong(text)
              : Double.parseDouble(text);
        } catch (NumberFormatException e) {
          throw wrong(setting, text, "a number");
        }
        bounded(setting, text, number);
      }
    }
  }

  private void bounded(Setting setting, String text, double value) {
    if (!(value >= setting.min() && value <= setting.max())) {
      throw wrong(
          setting,
          text,
          "from " + (long) setting.min() + " to " + (long) setting.max()
              + (setting.kind() == Setting.Kind.TIME ? " ms" : ""));
    }
    numbers.put(setting, value);
  }

  private static double scaled(
      Setting setting, String text, Map<String, Long> units, String expected) {
    Matcher parts = NUMBER_AND_UNIT.matcher(text);
    if (parts.matches()) {
      Long unit = units.get(parts.group(2).toLowerCase(Locale.ROOT));
      if (unit != null) {
        return (double) Long.parseLong(parts.group(1)) * unit;
      }
    }
    throw wrong(setting, text, expected);
  }

  private void check() {
    PreferredZones.parse(names(Setting.PREFERRED_ZONE));
    if (ratio(Setting.HIGH_SPACE_RATIO) > ratio(Setting.LOW_SPACE_RATIO)) {
      throw new IllegalArgumentException("--high-space-ratio must not be above --low-space-ratio");
    }
    if (names(Setting.ISOLATION_LEVEL).size() > 1
        || !names(Setting.LOCATION_LABELS).containsAll(names(Setting.ISOLATION_LEVEL))) {
      throw new IllegalArgumentException("--isolation-level must be one of --location-labels");
    }
  }

  private static IllegalArgumentException wrong(Setting setting, String text, String expected) {
    return new IllegalArgumentException(
        "--" + setting.key() + " is '" + text + "': it must be " + expected);
  }

  private double number(Setting setting) {
    return Objects.requireNonNull(numbers.get(setting), setting.key());
  }

  public int count(Setting setting) {
    return (int) Math.min(Integer.MAX_VALUE, (long) number(setting));
  }

  public long bytes(Setting setting) {
    return (long) number(setting);
  }

  public double ratio(Setting setting) {
    return number(setting);
  }

  public boolean flag(Setting setting) {
    return number(setting) != 0;
  }

  public Duration time(Setting setting) {
    return Duration.ofMillis((long) number(setting));
  }

  public long nanos(Setting setting) {
    return ((long) number(setting)) * 1_000_000;
  }

  public List<String> names(Setting setting) {
    return Objects.requireNonNull(names.get(setting), setting.key());
  }

  public PreferredZones preferredZones() {
    return PreferredZones.parse(names(Setting.PREFERRED_ZONE));
  }

  /** Returns whether the user has set a value, even if it equals the default. */
  public boolean isGiven(Setting setting) {
    return given.containsKey(setting);
  }

  /** Returns the original text of the value. */
  public String text(Setting setting) {
    return Objects.requireNonNull(texts.get(setting));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ScheduleConfig scheduleConfig
        && scheduleConfig.numbers.equals(numbers)
        && scheduleConfig.names.equals(names);
  }

  @Override
  public int hashCode() {
    return Objects.hash(numbers, names);
  }

  @Override
  public String toString() {
    return new EnumMap<>(texts).toString();
  }

  /** Returns the registry's limits with those that these settings give. */
  public RegistryLimits applyTo(RegistryLimits base) {
    RegistryLimits limits = isGiven(Setting.STALE_REPLICA_AGE)
        ? base.withStaleReplicaAge(time(Setting.STALE_REPLICA_AGE))
        : base;
    Duration down = time(Setting.MAX_STORE_DOWN_TIME);
    Duration silent =
        Collections.min(List.of(down.dividedBy(2), base.liveness().disconnectedAfter()));
    return isGiven(Setting.MAX_STORE_DOWN_TIME)
        ? limits.withLiveness(new LivenessLimits(silent, down))
        : limits;
  }
}
