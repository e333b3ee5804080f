package io.quorate.lab.requests;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The kinds of requests, in the order of their measurement. Ranges so follow random writes. */
enum RequestKind {
  PUT,
  GET,
  RANGE,
  CONDITIONAL_PUT,
  TWO_PUTS,
  TEN_PUTS,
  TEN_GETS,
  PUT_AND_DELETE,
  LEASE,
  COUNTER,
  LOG,
  COUNTER_AND_LOG;

  /** Returns the kinds with these labels; all if there is none. */
  static List<RequestKind> named(List<String> labels) {
    List<String> known = Stream.of(values()).map(RequestKind::label).toList();
    if (!known.containsAll(labels)) {
      throw new IllegalArgumentException("--kinds takes " + String.join(", ", known));
    }
    return Stream.of(values())
        .filter(kind -> labels.isEmpty() || labels.contains(kind.label()))
        .toList();
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
