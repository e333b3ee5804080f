package io.quorate.soak.outage;

import io.grpc.Status;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Counts the outcomes of requests by name. Thread-safe. */
final class OutcomeCounts {
  private final Map<String, Long> counts = new TreeMap<>();

  synchronized void add(String name, long count) {
    counts.merge(name, count, Long::sum);
  }

  void failed(String name, Status status) {
    add(name + "_" + status.getCode().name().toLowerCase(Locale.ROOT), 1);
  }

  synchronized Map<String, Long> counts() {
    return new TreeMap<>(counts);
  }
}
