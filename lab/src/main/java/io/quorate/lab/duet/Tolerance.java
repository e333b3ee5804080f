package io.quorate.lab.duet;

/**
 * How much a figure may exceed that of the older build. A figure has only a few samples, so the
 * tolerances are wide. The margin covers the noise of small figures. Pure.
 */
enum Tolerance {
  IDLE("% of a core", 1.5, 0.5),
  FAILOVER("s", 1.5, 0.5),
  BACKUP("ms", 1.5, 20),
  GROWTH("s", 1.3, 10);

  private final String unit;
  private final double factor;
  private final double margin;

  Tolerance(String unit, double factor, double margin) {
    this.unit = unit;
    this.factor = factor;
    this.margin = margin;
  }

  String unit() {
    return unit;
  }

  /** Returns the greatest figure that passes. */
  double limit(double baseline) {
    return factor * baseline + margin;
  }
}
