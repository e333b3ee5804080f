package io.quorate.server;

import io.quorate.model.Peer;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.placement.cluster.PlacementCodec;
import io.quorate.placement.cluster.UpdateServers;
import io.quorate.proto.LogPosition;
import io.quorate.proto.ServerTable;
import io.quorate.proto.VolumeReport;
import io.quorate.raft.GroupId;
import io.quorate.raft.LogEnd;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.storage.DatabaseReader;
import io.quorate.raft.storage.NativeLibrary;
import io.quorate.raft.storage.SnapshotMetadata;
import io.quorate.region.command.Split;
import io.quorate.region.storage.RegionReader;
import io.quorate.region.storage.ReplayPreview;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the Raft logs of a store and a PD member that do not run. Stateless. Blocks on disk I/O.
 * Throws {@link IllegalStateException} if a database cannot be read.
 */
final class VolumeReader {
  private VolumeReader() {}

  static void addStore(Path directory, VolumeReport.Builder report) {
    try (DatabaseReader database = open(directory)) {
      RegionReader regions = RegionReader.of(database).orElseThrow();
      for (GroupId group : database.groups()) {
        regions
            .previewReplay(new RegionId(group.value()))
            .ifPresent(preview -> add(database, group, preview, report));
      }
    }
  }

  private static void add(
      DatabaseReader database, GroupId group, ReplayPreview preview, VolumeReport.Builder report) {
    List<Peer> stored = preview.region().peers();
    LogEnd end = database.readLog(group, preview.applied(), preview::add);
    report
        .addReplicasBuilder()
        .addAllStoredPeers(stored.stream().map(Wire::peer).toList())
        .setRegion(Wire.region(preview.region()))
        .setLog(position(end.term(), end.index()))
        .setRevision(preview.revision())
        .setJoint(preview.joint().isPresent());
    preview
        .children()
        .forEach(child -> report
            .addReplicasBuilder()
            .setRegion(Wire.region(child))
            .setLog(position(Split.BASE_TERM, Split.BASE_INDEX))
            .setRevision(preview.revision())
            .setPending(true));
  }

  /** Returns the last records of the servers in the member's log. */
  static ServerTable addPlacement(Path directory, VolumeReport.Builder report) {
    ServerTable.Builder table = ServerTable.newBuilder();
    Consumer<Membership> onMembers = members -> report
        .clearPlacementVoters()
        .addAllPlacementVoters(
            members.voters().stream().map(ReplicaId::store).sorted().toList());
    try (DatabaseReader database = open(directory)) {
      for (GroupId group : database.groups()) {
        Optional<SnapshotMetadata> base = database.state(group).snapshot();
        base.map(SnapshotMetadata::membership).ifPresent(onMembers);
        LogEnd end =
            database.readLog(group, base.map(SnapshotMetadata::index).orElse(0L), entry -> {
              entry.membership().ifPresent(onMembers);
              if (!entry.data().isEmpty()
                  && PlacementCodec.decode(entry.data()) instanceof UpdateServers update) {
                table.clear().mergeFrom(update.table());
              }
            });
        report.setPlacementLog(position(end.term(), end.index()));
      }
    }
    return table.build();
  }

  private static DatabaseReader open(Path directory) {
    // The temporary directory may not allow programs.
    NativeLibrary.load(directory.resolve("db"));
    DatabaseReader database = DatabaseReader.open(directory);
    Optional<String> loss = database.logLoss();
    if (loss.isPresent()) {
      database.close();
      throw new IllegalStateException(directory + ": " + loss.get());
    }
    return database;
  }

  private static LogPosition position(long term, long index) {
    return LogPosition.newBuilder().setTerm(term).setIndex(index).build();
  }
}
