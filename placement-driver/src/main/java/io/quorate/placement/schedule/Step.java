package io.quorate.placement.schedule;

import io.quorate.model.Bytes;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.PlacementCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One change of a region, made by one command. Only a heartbeat of the region's leader shows that
 * it is complete.
 */
public sealed interface Step {
  /** Returns whether the reported region shows the result of this step. */
  boolean isDone(RegionInfo region);

  /**
   * Returns the command for the leader's store; empty if the region's current state does not allow
   * it.
   */
  Optional<PlacementCommand> order(RegionInfo region);

  /** Returns the members after this step. */
  default List<Peer> after(List<Peer> before) {
    return before;
  }

  /** Returns whether the step transfers data. */
  default boolean isSlow() {
    return false;
  }

  /**
   * Adds a learner. Complete when it has caught up.
   *
   * @param replica 0 until the operator is admitted, unless the learner exists already
   */
  record AddLearner(StoreId store, long replica) implements Step {
    private Peer peer() {
      return new Peer(store, replica, PeerRole.LEARNER);
    }

    @Override
    public boolean isDone(RegionInfo region) {
      return region.descriptor().peers().stream().anyMatch(peer -> peer.replica() == replica)
          && !region.health().pending().contains(replica)
          && !region.health().downSince().containsKey(replica);
    }

    @Override
    public Optional<PlacementCommand> order(RegionInfo region) {
      if (region.descriptor().peers().contains(peer())) {
        return Optional.empty();
      }
      return Optional.of(change(region, PlacementCommand.ChangePeer.Change.ADD_LEARNER, peer()));
    }

    @Override
    public List<Peer> after(List<Peer> before) {
      List<Peer> after = new ArrayList<>(before);
      if (!before.contains(peer())) {
        after.add(peer());
      }
      return after;
    }

    @Override
    public boolean isSlow() {
      return true;
    }

    @Override
    public String toString() {
      return "add learner on s" + store + (replica == 0 ? "" : " as r" + replica);
    }
  }

  /** Promotes the learner on the store to a voter. */
  record Promote(StoreId store) implements Step {
    @Override
    public boolean isDone(RegionInfo region) {
      return region
          .descriptor()
          .peerOn(store)
          .filter(peer -> peer.role() == PeerRole.VOTER)
          .isPresent();
    }

    @Override
    public Optional<PlacementCommand> order(RegionInfo region) {
      return region
          .descriptor()
          .peerOn(store)
          .map(peer -> change(
              region,
              PlacementCommand.ChangePeer.Change.PROMOTE,
              new Peer(store, peer.replica(), PeerRole.VOTER)));
    }

    @Override
    public List<Peer> after(List<Peer> before) {
      return before.stream()
          .map(peer ->
              peer.store().equals(store) ? new Peer(store, peer.replica(), PeerRole.VOTER) : peer)
          .toList();
    }

    /** The leader first sends the learner the rest of the log, whose entries may be large. */
    @Override
    public boolean isSlow() {
      return true;
    }

    @Override
    public String toString() {
      return "promote s" + store;
    }
  }

  /**
   * Transfers the leadership from one store to another. Also complete if a third store became the
   * leader.
   */
  record TransferLeader(StoreId from, StoreId to) implements Step {
    @Override
    public boolean isDone(RegionInfo region) {
      return region.leader().filter(leader -> !leader.store().equals(from)).isPresent();
    }

    @Override
    public Optional<PlacementCommand> order(RegionInfo region) {
      return region.descriptor().peerOn(to).map(peer -> transfer(region, peer));
    }

    @Override
    public String toString() {
      return "transfer leader s" + from + " to s" + to;
    }
  }

  /** Removes a replica. If it has become the leader, the leadership is transferred first. */
  record Remove(Peer peer) implements Step {
    @Override
    public boolean isDone(RegionInfo region) {
      return region.descriptor().peers().stream()
          .noneMatch(member -> member.replica() == peer.replica());
    }

    @Override
    public Optional<PlacementCommand> order(RegionInfo region) {
      boolean leads =
          region.leader().filter(leader -> leader.replica() == peer.replica()).isPresent();
      if (!leads) {
        return Optional.of(change(region, PlacementCommand.ChangePeer.Change.REMOVE, peer));
      }
      return region.descriptor().peers().stream()
          .filter(other -> other.replica() != peer.replica() && other.role() == PeerRole.VOTER)
          .filter(other -> !region.health().downSince().containsKey(other.replica())
              && !region.health().pending().contains(other.replica()))
          .findFirst()
          .map(other -> transfer(region, other));
    }

    @Override
    public List<Peer> after(List<Peer> before) {
      return before.stream()
          .filter(member -> member.replica() != peer.replica())
          .toList();
    }

    @Override
    public String toString() {
      return "remove " + peer;
    }
  }

  /** Splits the region at the keys, or in the middle of its data if there are none. */
  record Split(List<Bytes> keys, RegionEpoch before) implements Step {
    public Split {
      keys = List.copyOf(keys);
    }

    @Override
    public boolean isDone(RegionInfo region) {
      return region.descriptor().epoch().version() > before.version();
    }

    @Override
    public Optional<PlacementCommand> order(RegionInfo region) {
      PlacementCommand.SplitRegion.Builder split = PlacementCommand.SplitRegion.newBuilder()
          .setRegionId(region.descriptor().id().value())
          .setEpoch(Wire.epoch(region.descriptor().epoch()));
      keys.forEach(key -> split.addKeys(key.toByteString()));
      return Optional.of(PlacementCommand.newBuilder().setSplit(split).build());
    }

    @Override
    public String toString() {
      return keys.isEmpty() ? "split in the middle" : "split at " + keys;
    }
  }

  /** Merges the right neighbour into the region. */
  record Merge(RegionDescriptor right) implements Step {
    @Override
    public boolean isDone(RegionInfo region) {
      return region.descriptor().range().contains(right.range());
    }

    @Override
    public Optional<PlacementCommand> order(RegionInfo region) {
      return Optional.of(PlacementCommand.newBuilder()
          .setMerge(PlacementCommand.MergeRegions.newBuilder()
              .setRegionId(region.descriptor().id().value())
              .setEpoch(Wire.epoch(region.descriptor().epoch()))
              .setRight(Wire.region(right)))
          .build());
    }

    @Override
    public boolean isSlow() {
      return true;
    }

    /**
     * Returns why the merge can no longer succeed. The left region's store would reject it forever,
     * and the running operator would block all other changes of both regions.
     */
    Optional<String> mergeFailureReason(
        RegionInfo left, Function<RegionId, Optional<RegionInfo>> regions) {
      if (isDone(left)) {
        return Optional.empty();
      }
      Optional<RegionInfo> now = regions.apply(right.id());
      if (now.isEmpty() || !now.get().descriptor().epoch().equals(right.epoch())) {
        return Optional.of("region " + right.id() + " has changed");
      }
      return left.descriptor().isAlignedWith(right)
          ? Optional.empty()
          : Optional.of("region " + right.id()
              + " must have only voters, on the same stores as region "
              + left.descriptor().id());
    }

    @Override
    public String toString() {
      return "merge region " + right.id() + " in";
    }
  }

  private static PlacementCommand change(
      RegionInfo region, PlacementCommand.ChangePeer.Change change, Peer peer) {
    return PlacementCommand.newBuilder()
        .setChangePeer(PlacementCommand.ChangePeer.newBuilder()
            .setRegionId(region.descriptor().id().value())
            .setEpoch(Wire.epoch(region.descriptor().epoch()))
            .setChange(change)
            .setPeer(Wire.peer(peer)))
        .build();
  }

  private static PlacementCommand transfer(RegionInfo region, Peer to) {
    return PlacementCommand.newBuilder()
        .setTransferLeader(PlacementCommand.TransferLeader.newBuilder()
            .setRegionId(region.descriptor().id().value())
            .setEpoch(Wire.epoch(region.descriptor().epoch()))
            .setTo(Wire.peer(to)))
        .build();
  }
}
