package io.quorate.raft.host;

import io.quorate.raft.sleep.StoreLiveness;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tells whether a host that has started can replace another one in the majorities of its groups.
 * Thread-safe.
 *
 * <p>The result stays positive: a later fault of one group must not take all its stores out of
 * service.
 */
final class StartupCheck {
  private final Map<Long, Group> groups;
  private final HostParts host;
  private final SleepScanner scanner;
  private volatile boolean passed;

  StartupCheck(Map<Long, Group> groups, HostParts host, SleepScanner scanner) {
    this.groups = groups;
    this.host = host;
    this.scanner = scanner;
  }

  /** See {@link RaftHost#pendingStartup}. */
  String pending() {
    if (passed) {
      return "";
    }
    long behind = groups.values().stream().filter(StartupCheck::isBehind).count();
    if (behind > 0) {
      return behind + " of " + groups.size() + " replicas have not caught up with a leader";
    }
    List<Long> unreached = scanner.partners().stream()
        .filter(store -> host.transport().expectsHeartbeats(store)
            && host.liveness().epoch(store, GroupSleep.now()) == StoreLiveness.DOWN)
        .sorted()
        .toList();
    passed = unreached.isEmpty() && host.participation().isFull();
    if (!unreached.isEmpty()) {
      return "the peers " + unreached + " do not reach this process: check its advertised address";
    }
    return passed ? "" : host.participation().reason();
  }

  /** See {@link RaftHost#isUnreachable}. A single silent partner may just be stalled. */
  boolean isUnreachable() {
    Set<Long> partners = scanner.partners();
    // A new partner needs one interval each to notice this store, to connect, and to send.
    Duration firstHeartbeat = host.config().heartbeat().multipliedBy(3);
    return partners.stream()
            .allMatch(store -> host.liveness().epoch(store, GroupSleep.now()) == StoreLiveness.DOWN)
        && partners.stream()
                .filter(store -> host.transport().expectsHeartbeats(store, firstHeartbeat))
                .count()
            > 1;
  }

  private static boolean isBehind(Group group) {
    return group.ended().isEmpty()
        && group.leadership().leadingTerm() == 0
        && !group.requests().hasCaughtUp();
  }
}
