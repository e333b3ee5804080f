package io.quorate.region.serve;

import io.quorate.model.RegionId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** The replicas of a store that have work or a deadline. Timers visit only these. Thread-safe. */
public final class ActiveRegions {
  private final Set<Member> active = ConcurrentHashMap.newKeySet();

  /** The place of one replica. */
  final class Member {
    private final RegionId region;
    private final BooleanSupplier needsTicks;
    private volatile boolean closed;

    private Member(RegionId region, BooleanSupplier needsTicks) {
      this.region = region;
      this.needsTicks = needsTicks;
    }

    /** Must be called after the replica may have got work. */
    void update() {
      if (!active.contains(this) && isNeeded()) {
        active.add(this);
      }
    }

    void close() {
      closed = true;
    }

    private boolean isNeeded() {
      return !closed && needsTicks.getAsBoolean();
    }
  }

  Member member(RegionId region, BooleanSupplier needsTicks) {
    return new Member(region, needsTicks);
  }

  /** Returns the regions that need a visit, and forgets the others. */
  public List<RegionId> current() {
    for (Member member : List.copyOf(active)) {
      if (!member.isNeeded()) {
        active.remove(member);
        // Work that has just arrived may have found the member still in the set.
        member.update();
      }
    }
    return active.stream().map(member -> member.region).toList();
  }
}
