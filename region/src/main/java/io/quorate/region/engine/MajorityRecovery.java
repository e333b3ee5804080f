package io.quorate.region.engine;

import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.raft.GroupId;
import io.quorate.raft.LogEnd;
import io.quorate.raft.ReplicaId;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.RaiseEpoch;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.serve.RegionHost;
import java.util.List;
import java.util.Optional;

/**
 * Recovers regions that have lost the majority of their replicas. Reports the surviving replicas
 * and makes them the only members. Thread-safe. May read the end of a log from disk.
 */
public final class MajorityRecovery {
  private final StoreEngine engine;

  public MajorityRecovery(StoreEngine engine) {
    this.engine = engine;
  }

  /**
   * A replica of this store that can continue the region.
   *
   * @param region descriptor, as this replica knows it
   * @param revision greatest revision in this replica's data or log
   */
  public record Survivor(
      RegionDescriptor region, long replica, LogEnd log, long revision, boolean leading) {}

  /**
   * Returns the replica of the region on this store. Empty if there is none, if it has stopped, or
   * if it waits for its first snapshot.
   */
  public Optional<Survivor> report(RegionId region) {
    return engine
        .region(region)
        .filter(host -> host.failure().isEmpty())
        .flatMap(host -> engine
            .raft()
            .recovery()
            .logEnd(new GroupId(region.value()))
            .map(log -> new Survivor(
                host.descriptor(), host.selfReplica(), log, lastRevision(host), host.leading())));
  }

  private long lastRevision(RegionHost host) {
    long logged = engine
        .raft()
        .recovery()
        .findLastUnapplied(
            new GroupId(host.descriptor().id().value()), MajorityRecovery::lastRevision)
        .orElse(0L);
    // In this order: an entry that is applied during the search is then in the data.
    return Math.max(logged, host.lastRevision());
  }

  private static Optional<Long> lastRevision(byte[] entry) {
    return LogCodec.decodeAny(entry) instanceof LogCommands logged
        ? logged.commands().stream()
            .map(LoggedCommand::revision)
            .filter(revision -> revision > 0)
            .max(Long::compare)
        : Optional.empty();
  }

  /**
   * Makes the survivors the only members of the region, with this store's replica as leader. May be
   * repeated or arrive late: it has no effect if the replica or its epoch differs, for example
   * after the recovery.
   *
   * @param replica id of the replica on this store
   * @param expected epoch that the replica must have
   * @param least minimum epoch of the region afterwards
   */
  public void recover(
      RegionId region,
      long replica,
      List<Peer> survivors,
      RegionEpoch expected,
      RegionEpoch least) {
    boolean wanted = report(region)
        .filter(here -> here.replica() == replica && here.region().epoch().equals(expected))
        .isPresent();
    if (wanted) {
      List<ReplicaId> voters = survivors.stream()
          .map(peer -> new ReplicaId(peer.store().value(), peer.replica()))
          .toList();
      engine
          .raft()
          .recovery()
          .recover(new GroupId(region.value()), voters, ControlCodec.encode(new RaiseEpoch(least)));
    }
  }
}
