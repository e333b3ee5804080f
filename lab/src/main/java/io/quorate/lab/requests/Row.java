package io.quorate.lab.requests;

import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.StringJoiner;

/**
 * The windows of one kind of request, which were measured one after the other.
 *
 * @param rates requests per second
 */
record Row(int regions, RequestKind kind, int inFlight, Map<Client, Double> rates) {
  static final String HEADER = """
      | regions | request | in flight | etcd | by etcd's API | ÷ etcd | by the SDK | ÷ etcd | RheaKV | SDK ÷ RheaKV |
      |---|---|---|---|---|---|---|---|---|---|""";

  /** A system with one of its clients. */
  enum Client {
    ETCD,
    ETCD_API,
    SDK,
    RHEAKV
  }

  /** Returns nothing unless both clients have completed requests of this kind. */
  OptionalDouble ratio(Client client, Client base) {
    double rate = rates.getOrDefault(client, -1.0);
    double baseRate = rates.getOrDefault(base, 0.0);
    return rate >= 0 && baseRate > 0 ? OptionalDouble.of(rate / baseRate) : OptionalDouble.empty();
  }

  String markdown() {
    return new StringJoiner(" | ", "| ", " |")
        .add(regions + " | " + kind.label() + " | " + inFlight)
        .add(rate(Client.ETCD))
        .add(rate(Client.ETCD_API))
        .add(text(ratio(Client.ETCD_API, Client.ETCD)))
        .add(rate(Client.SDK))
        .add(text(ratio(Client.SDK, Client.ETCD)))
        .add(rate(Client.RHEAKV))
        .add(text(ratio(Client.SDK, Client.RHEAKV)))
        .toString();
  }

  /** Names the row and its ratio by etcd's API. */
  String summary() {
    return text(ratio(Client.ETCD_API, Client.ETCD)) + " (" + kind.label() + ", regions: " + regions
        + ", in flight: " + inFlight + ")";
  }

  private String rate(Client client) {
    Double rate = rates.get(client);
    return rate == null ? "–" : String.format(Locale.ROOT, "%,.0f", rate);
  }

  private static String text(OptionalDouble ratio) {
    return ratio.isEmpty() ? "–" : String.format(Locale.ROOT, "%.2f", ratio.getAsDouble());
  }
}
