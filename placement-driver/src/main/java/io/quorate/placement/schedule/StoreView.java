package io.quorate.placement.schedule;

import io.quorate.model.LostAddress;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.proto.ServerMember;
import java.util.Optional;

/**
 * A store as the schedulers see it.
 *
 * @param store administrative state and labels, as recorded in the log
 * @param liveness UP, DISCONNECTED or DOWN, determined only by the time since the last heartbeat
 * @param disk reported size of its disk
 * @param stopping whether it reported that it is about to stop
 * @param held number of replicas that it reports
 * @param quota what the store limits still allow to add and remove now
 * @param tally totals over the regions, including running operators
 * @param role of the server in which it runs; a separate store is a voter
 * @param saturation how much its work waits
 */
public record StoreView(
    StoreDescriptor store,
    StoreDescriptor.State liveness,
    Disk disk,
    boolean stopping,
    int held,
    Quota quota,
    Tally tally,
    ServerMember.Role role,
    Saturation saturation) {

  /** Creates the view of a voter. */
  public StoreView(
      StoreDescriptor store,
      StoreDescriptor.State liveness,
      Disk disk,
      boolean stopping,
      int held,
      Quota quota,
      Tally tally) {
    this(
        store,
        liveness,
        disk,
        stopping,
        held,
        quota,
        tally,
        ServerMember.Role.VOTER,
        Saturation.UNKNOWN);
  }

  /**
   * Size of the disk in bytes; all values are 0 before the first report.
   *
   * @param isFull whether the store refuses writes because of a lack of space
   * @param isStalled whether the store takes no part in its regions because its disk hangs
   * @param forecast empty if the disk is taken to stay as it is
   */
  public record Disk(
      long capacity,
      long available,
      long used,
      boolean isFull,
      boolean isStalled,
      Optional<DiskForecast> forecast) {
    public Disk(long capacity, long available, long used, boolean isFull, boolean isStalled) {
      this(capacity, available, used, isFull, isStalled, Optional.empty());
    }

    public Disk(long capacity, long available, long used, boolean isFull) {
      this(capacity, available, used, isFull, false);
    }

    public Disk(long capacity, long available, long used) {
      this(capacity, available, used, false);
    }

    public static final Disk UNKNOWN = new Disk(0, 0, 0);

    Disk largerBy(long bytes) {
      return new Disk(capacity + bytes, available + bytes, used, isFull, isStalled, forecast);
    }

    Disk with(DiskForecast expected) {
      return new Disk(capacity, available, used, isFull, isStalled, Optional.of(expected));
    }

    /** Returns the bytes that will be available with replicas of this size, at best. */
    double availableAtBest(long bytes) {
      return forecast.isEmpty()
          ? (double) available
          : capacity - forecast.get().least().occupiedAt(bytes);
    }

    /** Returns the bytes that will be available with replicas of this size, at worst. */
    double availableAtWorst(long bytes) {
      return forecast.isEmpty()
          ? (double) available
          : capacity - forecast.get().most().occupiedAt(bytes);
    }
  }

  /**
   * What the store limits allow now, in replicas of normal size.
   *
   * @param leaderShare below 1: balancing gives the store only this share of the mean number of
   *     leaders
   * @param isNew whether the store began empty, and still takes its share of the replicas
   */
  public record Quota(
      double add, double remove, double leaderShare, CopySlots slots, boolean isNew) {
    public Quota(double add, double remove, double leaderShare, CopySlots slots) {
      this(add, remove, leaderShare, slots, /* isNew= */ false);
    }

    public Quota(double add, double remove, double leaderShare) {
      this(add, remove, leaderShare, CopySlots.UNLIMITED);
    }

    public Quota(double add, double remove) {
      this(add, remove, 1);
    }

    public static final Quota FREE = new Quota(1_000, 1_000);

    Quota less(double added, double removed) {
      return new Quota(add - added, remove - removed, leaderShare, slots, isNew);
    }

    Quota with(CopySlots free) {
      return new Quota(add, remove, leaderShare, free, isNew);
    }

    public Quota withLeaderShareUpTo(double share) {
      return new Quota(add, remove, Math.min(leaderShare, share), slots, isNew);
    }

    Quota withoutLimits() {
      return new Quota(FREE.add, FREE.remove, FREE.leaderShare, FREE.slots, isNew);
    }
  }

  /**
   * Totals over the regions of a store.
   *
   * @param leaders number of leaders
   * @param replicas number of voters and learners
   * @param bytes size of these replicas
   * @param pending number of replicas that lag
   * @param snapshots number of replicas being transferred to or from the store
   * @param leaderLoad bytes per second that clients read and write in regions led by the store
   * @param writeLoad bytes per second that are written to its replicas
   */
  public record Tally(
      int leaders,
      int replicas,
      long bytes,
      int pending,
      int snapshots,
      double leaderLoad,
      double writeLoad) {
    public static final Tally NONE = new Tally(0, 0, 0, 0, 0, 0, 0);

    Tally moreLeaders(int count, double load) {
      return new Tally(
          leaders + count, replicas, bytes, pending, snapshots, leaderLoad + load, writeLoad);
    }

    Tally moreReplicas(int count, long size, double load) {
      return new Tally(
          leaders,
          replicas + count,
          bytes + size,
          pending,
          snapshots,
          leaderLoad,
          writeLoad + load);
    }

    Tally oneMoreSnapshot() {
      return new Tally(leaders, replicas, bytes, pending, snapshots + 1, leaderLoad, writeLoad);
    }
  }

  public StoreId id() {
    return store.id();
  }

  /**
   * Returns whether the administrative state is "in service": not draining, in maintenance or
   * retired.
   */
  public boolean isMeantToServe() {
    return store.state() == StoreDescriptor.State.UP;
  }

  public boolean isUp() {
    return liveness == StoreDescriptor.State.UP
        && !disk.isStalled()
        && store.state() != StoreDescriptor.State.RETIRED;
  }

  /** Returns whether the replicas of the store must be replaced on other stores. */
  public boolean isGivenUp() {
    return store.state() == StoreDescriptor.State.RETIRED
        || LostAddress.isLost(store.peerAddress())
        || (liveness == StoreDescriptor.State.DOWN
            && store.state() != StoreDescriptor.State.MAINTENANCE);
  }

  /** Returns whether it is neither drained nor given up. */
  boolean keepsReplicas() {
    return !isGivenUp() && !isDraining();
  }

  /** Returns whether its replicas must not vote yet. */
  boolean isLearner() {
    return role == ServerMember.Role.LEARNER;
  }

  /** Returns whether it must lose its replicas, also if no other store takes them. */
  boolean isLeaving() {
    return isDraining()
        && (role == ServerMember.Role.LEAVING || role == ServerMember.Role.REPLACED);
  }

  public boolean isDraining() {
    return store.state() == StoreDescriptor.State.DRAINING;
  }

  /** Returns whether the store must lose its leaders. Its replicas may stay. */
  public boolean shedsLeaders() {
    return stopping || store.state() == StoreDescriptor.State.MAINTENANCE;
  }

  /** Returns whether it receives a leadership only if no other replica can take it. */
  boolean pausesLeaders() {
    return quota.leaderShare() == 0;
  }

  StoreView with(Disk changed) {
    return new StoreView(store, liveness, changed, stopping, held, quota, tally, role, saturation);
  }

  StoreView with(Quota left, Tally counted) {
    return new StoreView(store, liveness, disk, stopping, held, left, counted, role, saturation);
  }
}
