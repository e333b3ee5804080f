package io.quorate.region.replica;

import io.quorate.model.RegionId;
import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.host.RaftHost;
import io.quorate.region.command.EntryResult;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of one store with a running log, including empty ones. Changed under the engine's
 * lock; reads are thread-safe.
 */
final class RunningReplicas {
  /** A replica with its log. */
  record Running(ReplicaStateMachine machine, ReplicatedLog<EntryResult> log) {
    /** Returns the membership epoch, as far as the replica knows it. */
    long membership() {
      return machine
          .inner()
          .map(inner -> inner.descriptor().epoch().membership())
          .orElse(0L);
    }
  }

  private final RaftHost raft;
  private final RangeClaims claims;
  private final Consumer<RegionId> onStopped;
  private final Map<RegionId, Running> running = new ConcurrentHashMap<>();

  /** @param onStopped called after a replica's log has been stopped */
  RunningReplicas(RaftHost raft, RangeClaims claims, Consumer<RegionId> onStopped) {
    this.raft = raft;
    this.claims = claims;
    this.onStopped = onStopped;
  }

  void add(Running replica) {
    running.put(replica.machine().region(), replica);
  }

  @Nullable
  Running get(RegionId region) {
    return running.get(region);
  }

  boolean has(RegionId region) {
    return running.containsKey(region);
  }

  void forEach(BiConsumer<RegionId, Running> action) {
    running.forEach(action);
  }

  /**
   * Stops the replica's log, ends its service and releases its range. Blocks until the log has
   * stopped.
   */
  void stop(RegionId region) {
    raft.stop(new GroupId(region.value()));
    onStopped.accept(region);
    running.remove(region);
    claims.release(region);
  }
}
