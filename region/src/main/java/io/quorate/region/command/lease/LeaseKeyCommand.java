package io.quorate.region.command.lease;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.LeaseCommand;
import io.quorate.region.command.LockConflicts;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.OperationProperties;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.Result;
import io.quorate.region.lease.KeyRanges;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.lease.Registration;
import io.quorate.region.mvcc.ByteWriter;
import java.util.List;
import java.util.Optional;

/** A command on a lease in a region that contains its keys. */
public sealed interface LeaseKeyCommand extends LeaseCommand, OperationProperties.WithoutData {
  /**
   * Registers a lease, so that keys of the range can be put under it. The owner region has recorded
   * the range before.
   *
   * @param grantRevision grant revision of the lease
   * @param range range that the owner region has recorded
   * @param ownerRevision revision of that record. At or below the GC safe point the registration is
   *     refused, since this region may already have deleted the end record of the lease
   */
  record Attach(long id, long grantRevision, KeyRange range, long ownerRevision)
      implements LeaseKeyCommand {

    @Override
    public List<Bytes> routes() {
      return List.of();
    }

    @Override
    public KeyRange written() {
      return NO_KEYS;
    }

    @Override
    public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
      if (ownerRevision <= view.gcSafePoint()) {
        return ApplyResult.refused(
            Refusal.invalid("quorate: the lease registration has expired; retry"));
      }
      Registration known = view.leases().registration(id);
      Registration now = new Registration(id, grantRevision, 0, KeyRanges.of(range));
      if (known != null && (known.isLive() || known.isMark(view.gcSafePoint()))) {
        boolean ended = !known.isLive() && known.grantRevision() == grantRevision;
        if (known.grantRevision() > grantRevision || ended) {
          return ApplyResult.refused(Refusal.LEASE_NOT_FOUND);
        }
        if (known.grantRevision() == grantRevision) {
          now = known.with(range);
        }
      }
      return new ApplyResult(
          List.of(),
          now.equals(known) ? List.of() : List.of(new LeaseChange.Registered(id, now)),
          done(id, grantRevision, applyPosition, now.known().ranges(), 0, false));
    }

    @Override
    public int weight() {
      return 80 + range.start().length() + range.end().length();
    }

    @Override
    public void write(ByteWriter out) {
      out.putByte(LeaseCodec.ATTACH)
          .putLong(id)
          .putVarint(grantRevision)
          .putBytes(range.start())
          .putBytes(range.end())
          .putVarint(ownerRevision);
    }
  }

  /**
   * Refuses all further puts under a revoked lease in this region, and deletes nothing. All regions
   * of a lease apply it before the first key is deleted.
   *
   * @param at a key that identifies the region
   */
  record Close(Bytes at, long id, long grantRevision) implements LeaseKeyCommand {
    @Override
    public List<Bytes> routes() {
      return List.of(at);
    }

    @Override
    public KeyRange written() {
      return NO_KEYS;
    }

    @Override
    public int weight() {
      return 64 + at.length();
    }

    @Override
    public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
      KeyRange region = view.descriptor().range();
      Outcome done = done(id, grantRevision, applyPosition, List.of(region), 0, false);
      Registration known = view.leases().registration(id);
      // An expired end record counts as missing: some replicas may have deleted it.
      if (known != null
          && (known.isLive()
              ? known.grantRevision() > grantRevision
              : known.isMark(view.gcSafePoint()) && known.grantRevision() >= grantRevision)) {
        return new ApplyResult(List.of(), done);
      }
      // A transaction that has locked a put under the lease must end first.
      return LockConflicts.ofLeaseDeletion(view.locks(), region, id, List.of())
          .map(ApplyResult::refused)
          .orElseGet(() -> new ApplyResult(
              List.of(),
              List.of(new LeaseChange.Registered(id, Registration.closed(id, grantRevision))),
              done));
    }

    @Override
    public void write(ByteWriter out) {
      out.putByte(LeaseCodec.CLOSE).putBytes(at).putLong(id).putVarint(grantRevision);
    }
  }

  /**
   * Deletes all keys of a revoked lease in this region. Leaves an end record that refuses late
   * registrations. Deletes nothing if it is repeated, or applied after the id was granted again.
   *
   * @param at a key that identifies the region
   */
  record DeleteKeys(Bytes at, long id, long grantRevision) implements LeaseKeyCommand {
    /** Maximum number of keys deleted by one entry. Part of rule version 1. */
    public static final int MAX_KEYS = 100_000;

    @Override
    public List<Bytes> routes() {
      return List.of(at);
    }

    @Override
    public KeyRange written() {
      return KeyRange.ALL;
    }

    @Override
    public int weight() {
      return 64 + at.length();
    }

    @Override
    public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
      KeyRange region = view.descriptor().range();
      Registration known = view.leases().registration(id);
      boolean lateRules = view.ruleVersion() >= LogCommands.LATE_MESSAGE_RULES;
      // An expired end record counts as missing: some replicas may have deleted it.
      if (known != null
          && known.grantRevision() > grantRevision
          && !(lateRules && known.isExpired(view.gcSafePoint()))) {
        return new ApplyResult(
            List.of(), done(id, grantRevision, applyPosition, List.of(region), 0, false));
      }
      LeasedKeys keys = new LeasedKeys(view, id, applyPosition.revision());
      view.leases().visitKeys(id, region, keys::add);
      if (!view.locks().isEmpty()) {
        Optional<Refusal> locked =
            LockConflicts.ofLeaseDeletion(view.locks(), region, id, keys.locked());
        if (locked.isPresent()) {
          return ApplyResult.refused(locked.get());
        }
      }
      // Snapshots carry only the keys of leases with a record, so that record must not expire.
      Registration end = lateRules && keys.hasMore()
          ? Registration.closed(id, grantRevision)
          : new Registration(id, grantRevision, applyPosition.revision(), KeyRanges.NONE);
      return keys.delete(
          new LeaseChange.Registered(id, end),
          done(id, grantRevision, applyPosition, List.of(region), keys.live(), keys.hasMore()));
    }

    @Override
    public void write(ByteWriter out) {
      out.putByte(LeaseCodec.DELETE_KEYS).putBytes(at).putLong(id).putVarint(grantRevision);
    }
  }

  private static Outcome done(
      long id,
      long grant,
      ApplyPosition applyPosition,
      List<KeyRange> ranges,
      long deleted,
      boolean more) {
    return new Outcome.Done(
        applyPosition.revision(), new Result.Leased(id, 0, grant, ranges, deleted, more));
  }
}
