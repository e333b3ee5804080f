package io.quorate.raft.sleep;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Selects the replicas that wake in one check, so that those of a store never wake all at once.
 * Stateless.
 */
public final class WakeOrder {
  static final int MAX_PER_CHECK = 128;

  /** More first elections at a time would exceed their timeouts in a JVM that has just started. */
  static final int MAX_FIRST_ELECTIONS = 48;

  /** A replica that must wake. */
  public record Due<T>(T replica, WakeReason reason) {}

  private WakeOrder() {}

  /**
   * Returns the replicas to wake now, the most urgent first. The next check finds the others again.
   *
   * @param firstElections replicas that woke after their start and still wait for a leader
   */
  public static <T> List<Due<T>> select(List<Due<T>> due, int firstElections) {
    List<Due<T>> selected = new ArrayList<>();
    int elections = firstElections;
    for (Due<T> next : due.stream().sorted(Comparator.comparing(Due::reason)).toList()) {
      boolean allowed = !next.reason().isStart() || elections++ < MAX_FIRST_ELECTIONS;
      if (allowed && selected.size() < MAX_PER_CHECK) {
        selected.add(next);
      }
    }
    return selected;
  }
}
