package io.quorate.cli.text;

import io.quorate.proto.MovesLeft;
import java.time.Duration;

/** Describes the data that PD still has to move. Pure. */
public final class MovesText {
  /** The estimate is no more exact than the heartbeats. */
  private static final long MIN_MILLIS = 2_000;

  private MovesText() {}

  /**
   * Returns a text such as {@code 6.1 GiB left, about 3 min} after the prefix; nothing if no bytes
   * are left.
   */
  public static String after(String prefix, MovesLeft left) {
    if (left.getBytes() == 0) {
      return "";
    }
    return prefix + Units.size(left.getBytes()) + " left"
        + (left.getMillis() == 0
            ? ""
            : ", about "
                + Units.duration(Duration.ofMillis(Math.max(MIN_MILLIS, left.getMillis()))));
  }
}
