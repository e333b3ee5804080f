package io.quorate.soak.check;

import java.util.ArrayList;
import java.util.List;

/** Condition that every history must satisfy. Implementations are stateless. */
public interface Invariant {
  /** Maximum number of reported violations per invariant. */
  int REPORTED_MAX = 5;

  /** Returns descriptions of the violations, or an empty list. */
  List<String> violations(History history);

  /** Returns all invariants. */
  static List<Invariant> all() {
    return List.of(
        new AckedWritesSurvive(),
        new RevisionsUnique(),
        new RevisionsInRealTimeOrder(),
        new ReadsNotStale(),
        new ReadsMatchWrites(),
        new SnapshotsWhole(),
        new RefusedNeverApplied(),
        new UnknownAtMostOnce());
  }

  /** Returns the violations of all invariants, each with the name of the invariant as prefix. */
  static List<String> broken(History history) {
    List<String> broken = new ArrayList<>();
    for (Invariant invariant : all()) {
      invariant
          .violations(history)
          .forEach(what -> broken.add(invariant.getClass().getSimpleName() + ": " + what));
    }
    return broken;
  }
}
