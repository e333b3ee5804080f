package io.quorate.datamove.transfer;

import io.quorate.api.Internal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Says how recent a copy is. Pure.
 *
 * @hidden
 */
@Internal
public final class Recency {
  private Recency() {}

  /**
   * Says how old a copy is.
   *
   * @param millis time of its data by the clock of the host that wrote it; 0 if it is unknown
   */
  public static String text(long millis, Instant now) {
    if (millis <= 0) {
      return "the copy does not record its time";
    }
    Instant time = Instant.ofEpochMilli(millis);
    return "the copy has the data of " + time.truncatedTo(ChronoUnit.SECONDS) + ", "
        + age(Duration.between(time, now)) + " ago";
  }

  private static String age(Duration age) {
    if (age.toDays() > 1) {
      return age.toDays() + " days";
    }
    if (age.toHours() > 1) {
      return age.toHours() + " hours";
    }
    return age.toMinutes() > 1 ? age.toMinutes() + " minutes" : Math.max(0, age.toSeconds()) + " s";
  }
}
