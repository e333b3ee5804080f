package io.quorate.store.relay;

import io.quorate.auth.Principal;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the calls of a relay. The users of one namespace, or all callers without a user, get at
 * most half of the slots that the others have left free. Thread-safe.
 */
final class CallSlots {
  private final int limit;
  private final Map<Group, Integer> held = new HashMap<>();
  private int total;

  private record Group(boolean user, int namespace) {
    static Group of(Principal caller) {
      return new Group(caller.kind() == Principal.Kind.USER, caller.namespace());
    }
  }

  CallSlots(int limit) {
    this.limit = limit;
  }

  synchronized boolean tryAcquire(Principal caller) {
    int own = caller.isSystem() ? 0 : held.getOrDefault(Group.of(caller), 0);
    if (own >= limit - total) {
      return false;
    }
    count(caller, 1);
    return true;
  }

  synchronized void release(Principal caller) {
    count(caller, -1);
  }

  synchronized int total() {
    return total;
  }

  private void count(Principal caller, int change) {
    total += change;
    if (!caller.isSystem()) {
      held.merge(
          Group.of(caller), change, (before, more) -> before + more == 0 ? null : before + more);
    }
  }
}
