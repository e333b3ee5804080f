package io.quorate.lab.overload;

import java.util.Locale;

/**
 * One line of the results. NaN stands for a figure that does not apply.
 *
 * @param factor multiple of the capacity; 0 for the capacity itself, and for work that is no flood
 * @param light requests of the client that runs beside the load
 * @param recoverySeconds time from the end of the load until that client's latency is normal
 */
record Row(
    String kind,
    int factor,
    Flood.Rates rates,
    LightSamples.Summary light,
    double quietMillis,
    double recoverySeconds) {
  static final String HEADER = "kind\tfactor\toffered/s\tsucceeded/s\tlight ok %\tlight p99 ms"
      + "\tquiet p99 ms\tnormal after s\tlight p50 ms\tgenerator cores";

  /** Returns the row of work that is no flood. */
  static Row of(String kind, double perSecond, LightSamples.Summary light, double quietMillis) {
    return new Row(
        kind,
        0,
        new Flood.Rates(Double.NaN, perSecond, Double.NaN),
        light,
        quietMillis,
        Double.NaN);
  }

  void print() {
    System.out.println(String.format(
            Locale.ROOT,
            "%s\t%d\t%.0f\t%.0f\t%.1f\t%.1f\t%.1f\t%.1f\t%.1f\t%.2f",
            kind,
            factor,
            rates.offered(),
            rates.succeeded(),
            light.succeededPercent(),
            light.p99Millis(),
            quietMillis,
            recoverySeconds,
            light.p50Millis(),
            rates.cores())
        .replace("NaN", "-"));
  }
}
