package io.quorate.soak.round;

import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Collects the counters and the violated invariants of a round. Not thread-safe. */
public record Findings(Map<String, Long> counts, List<String> violations) {
  public Findings() {
    this(new TreeMap<>(), new ArrayList<>());
  }

  /**
   * Waits for a condition. Records a violation, with the timeout appended, if it does not hold in
   * time.
   */
  public void expect(BooleanSupplier condition, Duration timeout, Supplier<String> violation) {
    if (!Waits.until(condition, timeout)) {
      violations.add(violation.get() + " within " + timeout);
    }
  }

  /** Returns the fields of one JSON line. */
  public Map<String, Object> toJson() {
    Map<String, Object> json = new LinkedHashMap<>(counts);
    json.put("violations", violations);
    return json;
  }
}
