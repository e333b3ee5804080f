package io.quorate.placement.registry;

/**
 * The bytes per second of a region as a mean over minutes, with its error. Balancing follows this
 * mean, since the rate of one heartbeat dips with each flush. Immutable.
 *
 * @param written by clients
 * @param read to clients
 * @param deviation mean distance of a heartbeat's bytes from the mean
 * @param samples heartbeats in the mean; 0 if the values are those of another key range
 * @param outliers consecutive heartbeats far above the mean; negative: far below
 */
public record MeanLoad(double written, double read, double deviation, int samples, int outliers) {
  public static final MeanLoad NONE = new MeanLoad(0, 0, 0, 0, 0);

  /** Heartbeats after which older ones begin to fade: five minutes. */
  private static final int WINDOW = 30;

  /** A mean that fades is as exact as a plain one over twice as many samples. */
  private static final int MAX_SAMPLES = 2 * WINDOW;

  /** So many heartbeats in a row at twice or half the mean show another load. */
  private static final int OUTLIERS_OF_A_CHANGE = 3;

  /** Standard deviation of a normal distribution, in mean distances from its mean. */
  private static final double STANDARD_DEVIATION = 1.25;

  /** Returns a load that has been constant. */
  static MeanLoad constant(double written, double read, int samples) {
    return new MeanLoad(written, read, 0, Math.min(samples, MAX_SAMPLES), 0);
  }

  /** Returns the mean with one more heartbeat. */
  MeanLoad plus(double nowWritten, double nowRead) {
    double now = nowWritten + nowRead;
    int far = now > 2 * bytes()
        ? Math.max(outliers, 0) + 1
        : now < bytes() / 2 ? Math.min(outliers, 0) - 1 : 0;
    if (samples == 0 || Math.abs(far) == OUTLIERS_OF_A_CHANGE || (bytes() == 0 && now > 0)) {
      return new MeanLoad(nowWritten, nowRead, 0, 1, 0);
    }
    double weight = 1.0 / Math.min(samples + 1, WINDOW);
    return new MeanLoad(
        written + weight * (nowWritten - written),
        read + weight * (nowRead - read),
        deviation + (Math.abs(now - bytes()) - deviation) / Math.min(samples, WINDOW),
        Math.min(samples + 1, MAX_SAMPLES),
        far);
  }

  /** Returns a mean that the next heartbeat replaces. */
  MeanLoad outdated() {
    return new MeanLoad(written, read, deviation, 0, 0);
  }

  public double bytes() {
    return written + read;
  }

  /** Returns the standard error of {@link #bytes}; all of them if it cannot be estimated yet. */
  public double error() {
    return samples < 2 ? bytes() : STANDARD_DEVIATION * deviation / Math.sqrt(samples);
  }
}
