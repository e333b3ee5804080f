package io.quorate.region.engine;

import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.proto.ReplicaReport;
import io.quorate.raft.GroupId;
import io.quorate.raft.LogEnd;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.QuorumRecovery.VoteState;
import io.quorate.region.command.RaiseEpoch;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.storage.ReplayPreview;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;

/**
 * Recovers regions that have lost the majority of their replicas. Reports the surviving replicas
 * and makes them the only members. Thread-safe. Reads the unapplied part of a log from disk.
 */
public final class MajorityRecovery {
  private final StoreEngine engine;

  /** The last report of each replica, since reading a log may take seconds. */
  private final Map<RegionHost, ReplicaReport> reports =
      Collections.synchronizedMap(new WeakHashMap<>());

  public MajorityRecovery(StoreEngine engine) {
    this.engine = engine;
  }

  /**
   * A replica of this store that can continue the region.
   *
   * @param region descriptor at the end of this replica's log
   * @param revision greatest revision in this replica's data or log
   */
  public record Survivor(
      RegionDescriptor region, long replica, LogEnd log, long revision, boolean leading) {}

  /**
   * Returns the replica of the region on this store. Empty if there is none, if it has stopped, or
   * if it waits for its first snapshot.
   */
  public Optional<Survivor> report(RegionId region) {
    return describe(region)
        .filter(ReplicaReport::hasRegion)
        .map(report -> new Survivor(
            Wire.region(report.getRegion()),
            report.getReplicaId(),
            logEnd(report),
            report.getRevision(),
            report.getLeading()));
  }

  /**
   * Returns the report for PD. It has no region if this store cannot continue the region. Empty if
   * the log has changed during the read.
   */
  public Optional<ReplicaReport> describe(RegionId region) {
    GroupId group = new GroupId(region.value());
    RegionHost host = engine.region(region).orElse(null);
    LogEnd log = engine.raft().recovery().logEnd(group).orElse(null);
    if (host == null || log == null || host.failure().isPresent()) {
      return Optional.of(complete(region, ReplicaReport.newBuilder().setRegionId(region.value())));
    }
    ReplicaReport report = reports.get(host);
    if (report == null || !logEnd(report).equals(log)) {
      ReplayPreview preview = host.previewReplay();
      if (!engine.raft().recovery().readLog(group, preview.applied(), log, preview::add)) {
        return Optional.empty();
      }
      report = toWire(preview, host.selfReplica(), log);
      reports.put(host, report);
    }
    return Optional.of(complete(region, report.toBuilder().setLeading(host.leading())));
  }

  /** Adds what this store has of the region, and how it votes. */
  private ReplicaReport complete(RegionId region, ReplicaReport.Builder report) {
    engine.storedRange(region).ifPresent(range -> report.setStoredRange(Wire.range(range)));
    VoteState state = engine
        .raft()
        .recovery()
        .voteState(new GroupId(region.value()))
        .orElseGet(() -> new VoteState(false, whyNotRunning(region)));
    return report
        .setCountsAsVoter(state.counts())
        .setElectionProblem(state.problem())
        .build();
  }

  private String whyNotRunning(RegionId region) {
    if (engine.holds(region)) {
      return "does not vote: its replica has stopped: "
          + engine.failures().getOrDefault(region, "see the store's log");
    }
    if (engine.wasRemoved(region)) {
      return "does not vote: its replica was removed";
    }
    return "has no replica, and no candidate has asked for its vote";
  }

  private static LogEnd logEnd(ReplicaReport report) {
    return new LogEnd(report.getLogTerm(), report.getLogIndex(), report.getAppliedIndex());
  }

  private static ReplicaReport toWire(ReplayPreview preview, long replica, LogEnd log) {
    ReplicaReport.Builder report = ReplicaReport.newBuilder()
        .setRegionId(preview.region().id().value())
        .setRegion(Wire.region(preview.region()))
        .setReplicaId(replica)
        .setLogTerm(log.term())
        .setLogIndex(log.index())
        .setAppliedIndex(log.applied())
        .setRevision(preview.revision());
    preview.children().forEach(child -> report.addChildren(Wire.region(child)));
    preview.joint().ifPresent(next -> report.setJoint(Wire.region(next)));
    return report.build();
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
