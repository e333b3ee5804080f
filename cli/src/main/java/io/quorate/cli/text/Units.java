package io.quorate.cli.text;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Formats sizes and durations for people, rounded to one unit. Pure. */
public final class Units {
  private static final List<String> SIZES = List.of("KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

  private Units() {}

  /** Returns a text such as {@code 512 B} or {@code 9.4 GiB}. */
  public static String size(long bytes) {
    if (bytes < 1024) {
      return bytes + " B";
    }
    double value = bytes / 1024.0;
    int unit = 0;
    // A greater value would be printed as 1024.0.
    while (value >= 1023.95) {
      value /= 1024;
      unit++;
    }
    return String.format(Locale.ROOT, "%.1f %s", value, SIZES.get(unit));
  }

  /**
   * Returns a text such as {@code 90 s} or {@code 2 min}. A unit is used from two of it on, so that
   * 90 seconds are rounded neither to one minute nor to two.
   */
  public static String duration(Duration time) {
    if (time.toDays() >= 2) {
      return time.plusHours(12).toDays() + " d";
    }
    if (time.toHours() >= 2) {
      return time.plusMinutes(30).toHours() + " h";
    }
    if (time.toMinutes() >= 2) {
      return time.plusSeconds(30).toMinutes() + " min";
    }
    return time.toSeconds() >= 2
        ? time.plusMillis(500).toSeconds() + " s"
        : time.toMillis() + " ms";
  }
}
