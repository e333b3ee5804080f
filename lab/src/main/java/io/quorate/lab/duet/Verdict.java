package io.quorate.lab.duet;

/**
 * Whether the candidate costs more than the baseline, from the best to the worst result. The
 * constants describe the verdicts on CPU time per operation; {@link Figure} has its own limits.
 * Pure.
 */
enum Verdict {
  /**
   * The foreground cost is certainly less than 5 % higher, and no loss shows with the background
   * work.
   */
  PASS(0),
  /** The error is too large to exclude a loss of 5 %, or nothing was measured. */
  UNKNOWN(5),
  /** The cost is at least 5 % higher, and the error cannot explain the difference. */
  LOSS(1);

  private static final double LIMIT = 1.05;

  private final int exitCode;

  Verdict(int exitCode) {
    this.exitCode = exitCode;
  }

  /**
   * Judges one load.
   *
   * @param total includes the background work. Its bursts make the interval wide, so it can prove a
   *     loss but need not exclude one.
   */
  static Verdict of(Ratio foreground, Ratio total) {
    if (isLoss(foreground) || isLoss(total)) {
      return LOSS;
    }
    return foreground.high() < LIMIT ? PASS : UNKNOWN;
  }

  private static boolean isLoss(Ratio ratio) {
    return ratio.value() >= LIMIT && ratio.low() > 1;
  }

  int exitCode() {
    return exitCode;
  }
}
