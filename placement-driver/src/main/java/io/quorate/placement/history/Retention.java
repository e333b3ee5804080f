package io.quorate.placement.history;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Settings of the automatic compaction, with etcd's names and meaning. Immutable.
 *
 * @param mode unit of the retention
 * @param amount milliseconds with {@code PERIODIC}, revisions with {@code REVISION}
 */
public record Retention(Mode mode, long amount) {
  /** The unit of the retention. */
  public enum Mode {
    /** Keeps history by age. */
    PERIODIC,
    /** Keeps at least a number of revisions that changed keys. */
    REVISION,
    /** Compacts only on request. */
    OFF
  }

  private static final Pattern TIME = Pattern.compile("(\\d{1,12})(ms|s|m|h|d)");

  private static final String REVISIONS = "revisions";

  /** The default: one hour. */
  public static final Retention DEFAULT = new Retention(Mode.PERIODIC, 3_600_000);

  public Retention {
    if (amount < 0 || (mode != Mode.OFF && amount == 0)) {
      throw new IllegalArgumentException("the retention must be above 0, not " + amount);
    }
  }

  /**
   * Parses the settings.
   *
   * @param mode {@code periodic} or {@code revision}
   * @param retention a number of revisions, or a time such as {@code 30s}, {@code 5m}, {@code 1h}.
   *     A time without a unit is in hours, as in etcd. {@code 0} disables automatic compaction.
   */
  public static Retention parse(String mode, String retention) {
    String amount = retention.strip();
    if (!mode.equalsIgnoreCase("periodic") && !mode.equalsIgnoreCase("revision")) {
      throw new IllegalArgumentException(
          "auto-compaction-mode must be periodic or revision, not '" + mode + "'");
    }
    if (amount.matches("0+(ms|s|m|h|d)?")) {
      return new Retention(Mode.OFF, 0);
    }
    boolean number = amount.matches("\\d{1,15}");
    if (mode.equalsIgnoreCase("revision")) {
      if (!number) {
        throw new IllegalArgumentException(
            "auto-compaction-retention must be a number of revisions, not '" + retention + "'");
      }
      return new Retention(Mode.REVISION, Long.parseLong(amount));
    }
    Matcher time = TIME.matcher(number ? amount + "h" : amount);
    if (!time.matches()) {
      throw new IllegalArgumentException(
          "auto-compaction-retention must be a time such as 30s, 5m or 1h, not '" + retention
              + "'");
    }
    long unit = switch (time.group(2)) {
      case "ms" -> 1;
      case "s" -> 1_000;
      case "m" -> 60_000;
      case "h" -> 3_600_000;
      default -> 86_400_000;
    };
    return new Retention(Mode.PERIODIC, Math.multiplyExact(Long.parseLong(time.group(1)), unit));
  }

  /** Parses the result of {@link #text}, or a time as for the mode {@code periodic}. */
  public static Retention parse(String text) {
    return text.endsWith(REVISIONS)
        ? parse("revision", text.substring(0, text.length() - REVISIONS.length()))
        : parse("periodic", text);
  }

  /**
   * Returns the mode and the amount in one word, such as {@code 1h}, {@code 1000revisions} or
   * {@code 0}.
   */
  public String text() {
    return switch (mode) {
      case OFF -> "0";
      case REVISION -> amount + REVISIONS;
      case PERIODIC ->
        amount % 3_600_000 == 0
            ? amount / 3_600_000 + "h"
            : amount % 1_000 == 0 ? amount / 1_000 + "s" : amount + "ms";
    };
  }

  /**
   * Returns the revision to compact to; 0 if there is nothing to compact.
   *
   * @param times known samples of age and revision
   * @param now the current sample
   */
  public long compactTo(TimeMap times, TimeMap.Sample now) {
    return switch (mode) {
      case PERIODIC ->
        times.atAge(now.age() - amount).map(TimeMap.Sample::revision).orElse(0L);
      case REVISION ->
        times.atDrawn(now.drawn() - amount).map(TimeMap.Sample::revision).orElse(0L);
      case OFF -> 0;
    };
  }

  /** Returns the mode as it is written in the settings. */
  public String modeName() {
    return mode.name().toLowerCase(Locale.ROOT);
  }
}
