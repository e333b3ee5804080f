package io.quorate.region.command.lease;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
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
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One step in the repair of a region that may have received lease registrations of a dropped
 * namespace, by a merge before feature level 12. Idempotent. Changes no user key.
 *
 * <p>A snapshot has the index entries of a lease only if the region has a record of that lease. So
 * a lease with keys is left with a record that does not expire. Otherwise a replica from a snapshot
 * would lack these entries, and a revocation would delete other keys there.
 *
 * @param foreign registrations to remove, once all keys are indexed; one that has been replaced
 *     since stays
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
    Set<Long> indexed = new TreeSet<>();
    for (Bytes key : keys) {
      Version newest = view.head(key);
      if (newest.isLive() && newest.lease() != 0) {
        changes.add(new LeaseChange.Key(newest.lease(), key, true));
        indexed.add(newest.lease());
      }
    }
    Map<Long, Registration> records = new TreeMap<>();
    for (long lease : indexed) {
      Registration known = registration(view, lease);
      if (known == null || !known.isLive()) {
        records.put(lease, Registration.closed(lease, known == null ? 0 : known.grantRevision()));
      }
    }
    for (Foreign one : foreign) {
      long lease = one.lease();
      Registration known = registration(view, lease);
      if (known == null || known.grantRevision() == one.grantRevision()) {
        // An end record older than every grant refuses nothing.
        records.put(
            lease,
            indexed.contains(lease) || hasKeys(view, lease)
                ? Registration.closed(lease, 0)
                : new Registration(lease, 0, revision, KeyRanges.NONE));
      }
    }
    records.forEach((lease, record) -> changes.add(new LeaseChange.Registered(lease, record)));
    if (checkedVersion == view.descriptor().epoch().version()) {
      changes.add(new LeaseChange.Registered(Registration.REPAIRED.lease(), Registration.REPAIRED));
    }
    return new ApplyResult(
        List.of(),
        changes,
        new Outcome.Done(revision, new Result.Leased(0, 0, 0, List.of(), 0, false)));
  }

  /** An expired end record counts as missing: some replicas may have deleted it. */
  private static @Nullable Registration registration(RegionView view, long lease) {
    Registration known = view.leases().registration(lease);
    return known != null && (known.isLive() || known.isMark(view.gcSafePoint())) ? known : null;
  }

  private static boolean hasKeys(RegionView view, long lease) {
    boolean[] found = {false};
    view.leases().visitKeys(lease, view.descriptor().range(), key -> {
      found[0] = true;
      return false;
    });
    return found[0];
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
