package io.quorate.bench.load;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Finds the ratios of two systems' throughput that have fallen by a fifth or more. Pure. */
final class RatioCheck {
  /** Less than this part of the expected ratio fails. */
  private static final double LEAST = 0.8;

  /** One throughput, ours divided by the other system's. */
  record Ratio(String operation, int clients, String system, double value) {
    private String setting() {
      return operation + " " + clients + " " + system;
    }
  }

  private final Map<String, Double> expected = new HashMap<>();

  /**
   * @param expected lines {@code operation clients system ratio}, such as {@code get 64 rheakv
   *     2.5}; empty lines and those that begin with # are skipped. A ratio that is not named is
   *     expected to be 1
   */
  RatioCheck(List<String> expected) {
    for (String line : expected) {
      if (!line.isBlank() && !line.startsWith("#")) {
        String[] words = line.trim().split("\\s+", -1);
        if (words.length != 4) {
          throw new IllegalArgumentException(
              "expected 'operation clients system ratio', found: " + line);
        }
        this.expected.put(words[0] + " " + words[1] + " " + words[2], Double.parseDouble(words[3]));
      }
    }
  }

  /** Describes each ratio that has fallen; also one that could not be measured. */
  List<String> failures(List<Ratio> measured) {
    List<String> failures = new ArrayList<>();
    for (Ratio ratio : measured) {
      double before = expected.getOrDefault(ratio.setting(), 1.0);
      if (!(ratio.value() >= LEAST * before)) {
        failures.add(String.format(
            Locale.ROOT,
            "%s, %d clients: %.2f times %s, expected %.2f",
            ratio.operation(),
            ratio.clients(),
            ratio.value(),
            ratio.system(),
            before));
      }
    }
    return failures;
  }
}
