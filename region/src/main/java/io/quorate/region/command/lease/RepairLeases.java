package io.quorate.region.command.lease;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.LeaseCommand;
import io.quorate.region.command.OperationProperties;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.Result;
import io.quorate.region.lease.KeyRanges;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.lease.Registration;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.Version;
import java.util.ArrayList;
import java.util.List;

/**
 * One step in the repair of a region that may have received lease registrations of a dropped
 * namespace, by a merge before feature level 12. Idempotent. Changes no user key.
 *
 * @param foreign registrations to remove; one that has been replaced since stays
 * @param keys to index under the lease of their newest version; a replica that came from a snapshot
 *     lacks the entries of a lease without a registration
 * @param checkedVersion marks the region as repaired if its epoch still has this version; 0 for the
 *     steps before the last
 */
public record RepairLeases(List<Foreign> foreign, List<Bytes> keys, long checkedVersion)
    implements LeaseCommand, OperationProperties.WithoutData {
  /** Identifies a registration. */
  public record Foreign(long lease, long grantRevision) {}

  public RepairLeases {
    foreign = List.copyOf(foreign);
    keys = List.copyOf(keys);
  }

  @Override
  public int featureLevel() {
    return Protocol.DISCARDING_MERGES;
  }

  @Override
  public List<Bytes> routes() {
    return keys;
  }

  @Override
  public KeyRange written() {
    return NO_KEYS;
  }

  @Override
  public int weight() {
    return 64
        + 24 * foreign.size()
        + keys.stream().mapToInt(key -> 16 + key.length()).sum();
  }

  @Override
  public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
    long revision = applyPosition.revision();
    List<LeaseChange> changes = new ArrayList<>();
    for (Foreign one : foreign) {
      Registration known = view.leases().registration(one.lease());
      if (known == null || known.grantRevision() == one.grantRevision()) {
        // An end record older than every grant refuses nothing, and is collected like the others.
        changes.add(new LeaseChange.Registered(
            one.lease(), new Registration(one.lease(), 0, revision, KeyRanges.NONE)));
      }
    }
    for (Bytes key : keys) {
      Version newest = view.head(key);
      if (newest.isLive() && newest.lease() != 0) {
        changes.add(new LeaseChange.Key(newest.lease(), key, true));
      }
    }
    if (checkedVersion == view.descriptor().epoch().version()) {
      changes.add(new LeaseChange.Registered(Registration.REPAIRED.lease(), Registration.REPAIRED));
    }
    return new ApplyResult(
        List.of(),
        changes,
        new Outcome.Done(revision, new Result.Leased(0, 0, 0, List.of(), 0, false)));
  }

  @Override
  public void write(ByteWriter out) {
    out.putByte(LeaseCodec.REPAIR).putVarint(foreign.size());
    foreign.forEach(one -> out.putLong(one.lease()).putVarint(one.grantRevision()));
    out.putVarint(keys.size());
    keys.forEach(out::putBytes);
    out.putVarint(checkedVersion);
  }

  static RepairLeases read(ByteReader in) {
    List<Foreign> foreign = new ArrayList<>();
    for (int left = in.takeCount(); left > 0; left--) {
      foreign.add(new Foreign(in.takeLong(), in.takeVarint()));
    }
    List<Bytes> keys = new ArrayList<>();
    for (int left = in.takeCount(); left > 0; left--) {
      keys.add(in.takeBytes());
    }
    return new RepairLeases(foreign, keys, in.takeVarint());
  }
}
