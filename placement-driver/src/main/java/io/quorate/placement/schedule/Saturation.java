package io.quorate.placement.schedule;

import io.quorate.proto.StoreStats;

/**
 * The shares of the recent time in which a store's work waited. Immutable.
 *
 * @param disk 0 to 1; NaN if the store does not report it
 * @param processor likewise
 * @param idleProcessors of its machine; NaN if the store does not report them
 * @param processorUse share that it uses of the processors that it could have; NaN if it does not
 *     report it
 */
public record Saturation(
    double disk, double processor, double idleProcessors, double processorUse) {
  public static final Saturation UNKNOWN = new Saturation(Double.NaN, Double.NaN, Double.NaN);

  private static final double SATURATED = 0.5;
  private static final double SPARE = 0.25;

  public Saturation(double disk, double processor, double idleProcessors) {
    this(disk, processor, idleProcessors, Double.NaN);
  }

  public static Saturation of(StoreStats stats) {
    return new Saturation(
        thousandths(stats.getDiskWait()),
        thousandths(stats.getProcessorWait()),
        thousandths(stats.getIdleProcessors()),
        thousandths(stats.getProcessorUse()));
  }

  private static double thousandths(int reported) {
    return reported == 0 ? Double.NaN : (reported - 1) / 1000.0;
  }

  boolean isSaturated() {
    return isDiskSaturated() || processor >= SATURATED;
  }

  boolean isDiskSaturated() {
    return disk >= SATURATED;
  }

  /** Returns whether the store could run one more region at its limit, as far as is known. */
  boolean hasIdleProcessor() {
    return Double.isNaN(idleProcessors) || idleProcessors >= 1;
  }

  /**
   * Returns whether this store waits for something that the other one has to spare. Stores that
   * share a machine wait for its processors together, and cannot relieve each other.
   */
  boolean isRelievedBy(Saturation other) {
    return (isDiskSaturated() && other.disk < SPARE) || isProcessorRelievedBy(other);
  }

  /** Same, only for the processor. A leader writes no more than its followers. */
  boolean isProcessorRelievedBy(Saturation other) {
    return processor >= SATURATED && other.processor < SPARE;
  }
}
