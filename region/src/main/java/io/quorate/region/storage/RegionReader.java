package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.Keyspace;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.DatabaseReader;
import io.quorate.region.command.MergeState;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.Head;
import io.quorate.region.storage.format.MergeRecord;
import io.quorate.region.storage.format.RegionMeta;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads the regions of a stopped store. Not thread-safe. Blocks on disk I/O. */
public final class RegionReader {
  private final DatabaseReader database;

  /**
   * Stored state of a replica.
   *
   * @param descriptor absent if the replica has no data
   * @param applied index of the last log entry whose effects are stored
   * @param revision greatest applied revision
   * @param safePoint GC safe point
   */
  public record Replica(
      Optional<RegionDescriptor> descriptor,
      ReplicaRecord.State state,
      long applied,
      long revision,
      long safePoint) {}

  private RegionReader(DatabaseReader database) {
    this.database = database;
  }

  /** Returns a reader; empty if the database is not a store's. */
  public static Optional<RegionReader> of(DatabaseReader database) {
    return database.hasFamily(StoreDatabase.META)
        ? Optional.of(new RegionReader(database))
        : Optional.empty();
  }

  public Replica replica(RegionId region) {
    Optional<RegionDescriptor> descriptor =
        meta(RegionMeta.DESCRIPTOR, region).map(RegionMeta::descriptor);
    RegionMeta.Position position = meta(RegionMeta.APPLIED, region)
        .map(RegionMeta::position)
        .orElse(new RegionMeta.Position(0, 0, 0));
    return new Replica(
        descriptor,
        meta(RegionMeta.REPLICA, region)
            .map(record -> ReplicaRecord.decode(record).state())
            .orElse(descriptor.isPresent() ? ReplicaRecord.State.HELD : ReplicaRecord.State.EMPTY),
        position.index(),
        position.lastRevision(),
        meta(RegionMeta.GC_SAFE_POINT, region)
            .map(record -> RegionMeta.number(record, "GC safe point"))
            .orElse(0L));
  }

  /**
   * Passes the stored versions of a user key to the visitor, the newest first, until it returns
   * false.
   */
  public void versions(Bytes key, Predicate<Version> visitor) {
    byte[] newest = VersionKey.seek(Keyspace.USER, key, Long.MAX_VALUE);
    Optional<Version> inPlace = database.hasFamily(StoreDatabase.HEADS)
        ? database
            .get(StoreDatabase.HEADS, HeadIndex.storageKey(key))
            .map(Head::decode)
            .filter(Head::inPlace)
            .map(Head::version)
        : Optional.empty();
    if (inPlace.isPresent() && !visitor.test(inPlace.get())) {
      return;
    }
    // Starts behind a copy of the version in place.
    byte[] from = inPlace
        .map(version ->
            Bytes.wrap(VersionKey.encode(Keyspace.USER, key, version)).next().unsafeArray())
        .orElse(newest);
    database.scan(
        StoreDatabase.DATA,
        from,
        (stored, record) -> VersionKey.sameKey(stored, newest)
            && visitor.test(VersionRecord.decode(stored, record, /* value= */ true)));
  }

  /** Starts a preview of a replica's log; empty if the replica would not start with data. */
  public Optional<ReplayPreview> previewReplay(RegionId region) {
    Replica stored = replica(region);
    MergeState merge =
        meta(RegionMeta.MERGE, region).map(MergeRecord::decode).orElse(MergeState.NONE);
    return stored
        .descriptor()
        .filter(descriptor -> stored.state() == ReplicaRecord.State.HELD)
        .map(descriptor ->
            new ReplayPreview(descriptor, merge, stored.applied(), stored.revision()));
  }

  private Optional<byte[]> meta(byte kind, RegionId region) {
    return database.get(StoreDatabase.META, RegionMeta.key(kind, region));
  }
}
