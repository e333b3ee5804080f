package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Split;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.TestStore;
import io.quorate.region.storage.format.HeadHints;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Plays the clients, the leaders and PD of a {@link MoveSimulation}. Not thread-safe. */
final class MoveDriver {
  private static final int MAX_REGIONS = 4;
  private static final int MAX_SETTLING_STEPS = 2_000;

  private final MoveCluster cluster;
  private final Random random;

  /** The id of a store that falls behind; 0 if there is none. */
  private long slow;

  MoveDriver(MoveCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.random;
  }

  /** Lets one region decide something, and the stores work on what was decided so far. */
  void step() {
    ModelLog log = cluster.any(cluster.logs());
    if (cluster.leader(log).isEmpty() || cluster.fault(0.04)) {
      cluster.elect(log);
    }
    cluster.leader(log).ifPresent(this::lead);
    for (SimStore store : cluster.stores()) {
      if (store.self().value() != slow || cluster.fault(0.05)) {
        work(store);
      }
    }
    if (cluster.fault(0.03)) {
      slow = cluster.any(cluster.stores()).self().value();
    }
    if (cluster.fault(0.015)) {
      cluster.crash(cluster.any(cluster.stores()));
    }
  }

  /** Ends the faults, and runs until each store has exactly its replicas, with all entries. */
  void settle() {
    cluster.faulty = false;
    slow = 0;
    for (int steps = 0; !isSettled(); steps++) {
      assertThat(steps).as("EveryMoveEnds").isLessThan(MAX_SETTLING_STEPS);
      step();
    }
  }

  private boolean isSettled() {
    List<ModelLog> logs = cluster.logs();
    return logs.stream().allMatch(log -> cluster.isCaughtUp(log) && isAtRest(log))
        && cluster.stores().stream().allMatch(SimStore::isIdle)
        && cluster.stores().stream().mapToInt(store -> store.life.held().size()).sum()
            == logs.size() * MoveCluster.REPLICAS;
  }

  private static boolean isAtRest(ModelLog log) {
    return log.members().size() == MoveCluster.REPLICAS
        && !log.reference.mergeState().isUnderWay();
  }

  private void work(SimStore store) {
    store.step();
    if (store.replicas().isEmpty()) {
      return;
    }
    SimReplica replica = cluster.any(store.replicas());
    switch (random.nextInt(16)) {
      case 0, 1 -> replica.workInBackground();
      case 2 -> TestStore.count(store.disk.store());
      case 3 -> removeIfStale(replica);
      default -> replica.step();
    }
  }

  /** Does what PD orders when a store reports a replica that no region lists. */
  private static void removeIfStale(SimReplica replica) {
    ReplicaLifecycle life = replica.store.life;
    RegionDescriptor region = replica.log.descriptor();
    long id = replica.id().replica();
    if (replica.log.reference.isOver()) {
      life.queueRemoval(region.id(), () -> life.destroyMerged(region.id(), id));
    } else if (!replica.log.members().contains(replica.id())) {
      life.queueRemoval(
          region.id(), () -> life.destroy(region.id(), id, region.epoch().membership()));
    }
  }

  private void lead(SimReplica leader) {
    ModelLog log = leader.log;
    ReplicaId member = cluster.any(log.members());
    if (cluster.replica(log, member).isEmpty()) {
      cluster.storeOf(member).life.make(log.descriptor().id(), member.replica());
    }
    MergeState merge = log.reference.mergeState();
    merge.pending().ifPresent(pending -> commitMerge(log, pending));
    if (!merge.isUnderWay() && random.nextInt(5) == 0) {
      move(leader);
    } else if (cluster.faulty && !merge.isFrozen()) {
      switch (random.nextInt(20)) {
        case 0 -> split(leader);
        case 1 -> beginMerge(log);
        case 2 -> log.advance(new AdvanceGcSafePoint(cluster.commands.earlier()));
        case 3 -> truncate(leader);
        default -> write(leader);
      }
    }
    leader.receive();
  }

  private void write(SimReplica leader) {
    RegionStore own = leader.data().orElseThrow();
    List<Bytes> keys = cluster.commands.keys().stream()
        .filter(own.descriptor().range()::contains)
        .toList();
    leader.log.write(
        Stream.generate(() -> cluster.commands.nextFor(leader.log.reference))
            .limit(1 + random.nextInt(5))
            .toList(),
        random.nextBoolean() ? own.hints().read(keys) : HeadHints.NONE);
  }

  private void truncate(SimReplica leader) {
    if (cluster.replicas(leader.log).stream().noneMatch(SimReplica::isDownloading)) {
      leader.log.truncated = leader.machine.appliedIndex();
    }
  }

  /** Takes the next step of a move: adds a learner, promotes it, or removes a member. */
  private void move(SimReplica leader) {
    ModelLog log = leader.log;
    List<ReplicaId> voters = log.members(PeerRole.VOTER);
    List<ReplicaId> learners = log.members(PeerRole.LEARNER);
    if (!learners.isEmpty()) {
      if (cluster.fault(0.1)) {
        change(log, MoveEvent.MEMBER_REMOVED, Membership.ofVoters(voters));
      } else if (cluster
          .replica(log, learners.get(0))
          .filter(SimReplica::canFollow)
          .isPresent()) {
        change(log, MoveEvent.LEARNER_PROMOTED, Membership.ofVoters(log.members()));
      }
    } else if (voters.size() > MoveCluster.REPLICAS) {
      List<ReplicaId> kept = new ArrayList<>(voters);
      kept.remove(
          cluster.any(voters.stream().filter(id -> !id.equals(leader.id())).toList()));
      change(log, MoveEvent.MEMBER_REMOVED, Membership.ofVoters(kept));
    } else if (cluster.fault(0.4)) {
      StoreId target = cluster.any(cluster.stores().stream()
          .map(SimStore::self)
          .filter(store -> log.descriptor().peerOn(store).isEmpty())
          .toList());
      change(
          log,
          MoveEvent.LEARNER_ADDED,
          new Membership(voters, List.of(new ReplicaId(target.value(), cluster.newId()))));
    }
  }

  private void change(ModelLog log, MoveEvent event, Membership next) {
    log.change(next);
    cluster.record(event, log.descriptor() + " " + next);
  }

  private void split(SimReplica leader) {
    if (cluster.logs().size() >= MAX_REGIONS) {
      return;
    }
    RegionDescriptor parent = leader.log.descriptor();
    Split.NewRegion part = new Split.NewRegion(
        cluster.any(cluster.commands.keys()),
        new RegionId(cluster.newId()),
        parent.peers().stream().map(peer -> cluster.newId()).toList());
    boolean downloads = cluster.replicas(leader.log).stream().anyMatch(SimReplica::isDownloading);
    for (ModelLog child : leader.log.split(new Split(parent.epoch(), List.of(part)))) {
      cluster.add(child);
      cluster.record(
          downloads ? MoveEvent.SPLIT_DURING_DOWNLOAD : MoveEvent.SPLIT,
          child.descriptor() + " from " + parent);
      // The leader's store campaigns in the new region, and stores its vote.
      leader.catchUp();
      leader.store.disk.database().syncWal();
    }
  }

  private void beginMerge(ModelLog left) {
    RegionDescriptor first = left.descriptor();
    for (ModelLog right : cluster.logs()) {
      MergeStep.Prepare prepare = new MergeStep.Prepare(first.epoch(), right.descriptor());
      if (isAtRest(right)
          && cluster.leader(right).isPresent()
          && prepare.judge(left.lastIndex() + 1, first, left.reference.mergeState())
              instanceof Outcome.Merge) {
        left.merge(prepare);
        right.merge(new MergeStep.Freeze(right.descriptor().epoch(), first.id(), left.lastIndex()));
      }
    }
  }

  /** Commits once every store has confirmed that its right replica is frozen, and durably so. */
  private void commitMerge(ModelLog left, MergeState.Pending pending) {
    ModelLog right = cluster.log(pending.right().id());
    if (cluster.isCaughtUp(right)) {
      cluster.replicas(right).forEach(replica -> replica.store.disk.database().sync());
      left.merge(new MergeStep.Commit(pending.generation()));
      left.write(List.of(cluster.commands.afterMerge(left.descriptor())), HeadHints.NONE);
      cluster.record(MoveEvent.MERGE, pending.right() + " into " + left.descriptor());
    }
  }
}
