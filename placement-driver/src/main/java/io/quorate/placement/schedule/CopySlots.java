package io.quorate.placement.schedule;

import io.quorate.placement.registry.RegionInfo;

/**
 * The free slots of a store for copies of regions. A store sends four snapshots at a time, and
 * receives four. A large region takes several slots, so that it arrives before the next one slows
 * it. A copy may start while both of its stores have a free slot.
 *
 * @param sendRepair like {@code send}, but counts only repairs: they do not wait for other copies
 * @param receiveRepair likewise
 */
public record CopySlots(int send, int receive, int sendRepair, int receiveRepair) {
  private static final int PER_STORE = 4;

  /** The default split size. Each move has pauses, which the copies of other such regions fill. */
  private static final long BYTES_PER_SLOT = 96L << 20;

  /** A sender with clients works half of the time, so a receiver keeps up with two of them. */
  private static final int MAX_RECEIVING = PER_STORE / 2;

  /** A smaller region is copied long before the heartbeat that would free its slot. */
  private static final long MIN_BYTES = 4L << 20;

  /** Well below the size of the parts of a region that has split with the default limits. */
  private static final long QUICK_BYTES = 32L << 20;

  static final CopySlots IDLE = all(PER_STORE);
  static final CopySlots UNLIMITED = all(Integer.MAX_VALUE);

  private static CopySlots all(int free) {
    return new CopySlots(free, free, free, free);
  }

  /** Returns the slots that a copy of the region takes on its sender. */
  static int neededBy(RegionInfo region) {
    long bytes = region.approximateBytes();
    if (bytes < MIN_BYTES) {
      return region.uncounted() ? 1 : 0;
    }
    return (int) Math.min(PER_STORE, 1 + (bytes - 1) / BYTES_PER_SLOT);
  }

  /** Returns whether a move of the region is mostly its changes of members, and not its copy. */
  static boolean isQuick(RegionInfo region) {
    return region.approximateBytes() < QUICK_BYTES;
  }

  boolean maySend(Operator.Kind kind) {
    return (kind == Operator.Kind.REPLICA ? sendRepair : send) > 0;
  }

  boolean mayReceive(Operator.Kind kind) {
    return (kind == Operator.Kind.REPLICA ? receiveRepair : receive) > 0;
  }

  /** Takes the slots of one copy, each number being 0 or what {@link #neededBy} returns. */
  CopySlots less(Operator.Kind kind, int sent, int incoming) {
    int received = Math.min(MAX_RECEIVING, incoming);
    return kind == Operator.Kind.REPLICA
        ? new CopySlots(
            send - sent, receive - received, sendRepair - sent, receiveRepair - received)
        : new CopySlots(send - sent, receive - received, sendRepair, receiveRepair);
  }
}
