package io.quorate.lab.failover;

import java.util.List;
import java.util.Locale;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * What one client has noticed during a fault. Times are milliseconds.
 *
 * @param pause the longest time from the start of a request until it, or a later one of its kind in
 *     its region, succeeded
 * @param eventDelay the longest time from the response to a put until its event
 * @param leaseDelay the longest time by which a lease outlived its TTL; NaN without leases
 */
record Figures(
    double pause, long failed, Latency gets, Latency puts, double eventDelay, double leaseDelay) {
  static final String HEADER =
      "| cell | client | longest pause, s | failed | gets, ms | puts, ms | latest event, s | latest lease, s |\n|---|---|---|---|---|---|---|---|";

  record Latency(double median, double p99) {
    static Latency of(Stream<Request> requests) {
      double[] millis = requests
          .mapToDouble(request -> (request.ended() - request.began()) / 1e6)
          .sorted()
          .toArray();
      return millis.length == 0
          ? new Latency(Double.NaN, Double.NaN)
          : new Latency(millis[millis.length / 2], millis[millis.length * 99 / 100]);
    }
  }

  /** A request that has ended. Times are nanoseconds. */
  record Request(
      boolean put, int region, long began, long ended, boolean succeeded, long revision) {}

  /**
   * Evaluates the requests that began during a fault. Latencies are those of its second half.
   *
   * @param requests all, also earlier and later ones
   * @param eventNanos returns when the event of a revision arrived
   */
  static Figures of(
      List<Request> requests, long from, long to, LongUnaryOperator eventNanos, double leaseDelay) {
    List<Request> during = requests.stream()
        .filter(request -> request.began() >= from && request.began() < to)
        .toList();
    List<Request> late = during.stream()
        .filter(request -> request.began() >= from + (to - from) / 2)
        .toList();
    return new Figures(
        during.stream()
                .mapToLong(request -> firstSuccess(requests, request) - request.began())
                .max()
                .orElse(0)
            / 1e6,
        during.stream().filter(request -> !request.succeeded()).count(),
        Latency.of(late.stream().filter(request -> !request.put())),
        Latency.of(late.stream().filter(Request::put)),
        during.stream()
                .filter(request -> request.put() && request.succeeded())
                .mapToLong(put -> Math.max(0, eventNanos.applyAsLong(put.revision()) - put.ended()))
                .max()
                .orElse(0)
            / 1e6,
        leaseDelay);
  }

  private static long firstSuccess(List<Request> requests, Request since) {
    return requests.stream()
        .filter(later -> later.succeeded()
            && later.put() == since.put()
            && later.region() == since.region()
            && later.began() >= since.began())
        .mapToLong(Request::ended)
        .min()
        .orElse(since.ended());
  }

  String row(Cell cell, String client) {
    return String.format(
        Locale.ROOT,
        "| %s | %s | %.2f | %d | %.1f / %.0f | %.1f / %.0f | %.2f | %s |",
        cell,
        client,
        pause / 1e3,
        failed,
        gets.median(),
        gets.p99(),
        puts.median(),
        puts.p99(),
        eventDelay / 1e3,
        Double.isNaN(leaseDelay) ? "" : String.format(Locale.ROOT, "%.1f", leaseDelay / 1e3));
  }
}
