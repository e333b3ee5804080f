package io.quorate.datamove.model;

import io.quorate.client.KeyValue;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Compares many versions, and reports only those that differ. Stateless. */
final class Differences {
  private static final int MAX_SHOWN = 5;

  private Differences() {}

  static void assertNone(List<KeyValue> actual, List<KeyValue> expected) {
    if (!actual.equals(expected)) {
      throw new AssertionError(
          actual.size() + " versions instead of " + expected.size() + "\n not in the model: "
              + without(actual, expected) + "\n missing: " + without(expected, actual));
    }
  }

  private static List<KeyValue> without(List<KeyValue> versions, List<KeyValue> others) {
    Set<KeyValue> known = new HashSet<>(others);
    return versions.stream().filter(kv -> !known.contains(kv)).limit(MAX_SHOWN).toList();
  }
}
