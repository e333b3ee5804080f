package io.quorate.region.command.lease;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.LeaseCommand;
import io.quorate.region.command.OperationProperties;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.Result;
import io.quorate.region.lease.KeyRanges;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.mvcc.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/** A command on a lease in its owner region. Does not change user keys. */
public sealed interface LeaseOwnerCommand extends LeaseCommand, OperationProperties.WithoutData {
  @Override
  default KeyRange written() {
    return NO_KEYS;
  }

  @Override
  default boolean within(KeyRange range) {
    Bytes prefix = NamespaceKeys.prefix(NamespaceKeys.of(range));
    return routes().stream().allMatch(id -> range.contains(prefix.concat(id)));
  }

  /**
   * Grants a lease.
   *
   * @param id chosen by the caller
   * @param ttl TTL in seconds, already within the limits
   */
  record Grant(long id, long ttl) implements LeaseOwnerCommand {

    @Override
    public boolean addsData() {
      return true;
    }

    @Override
    public List<Bytes> routes() {
      return List.of(LeaseRecord.key(id));
    }

    @Override
    public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
      if (view.leases().owned(id) != null) {
        return ApplyResult.refused(Refusal.LEASE_EXISTS);
      }
      return changed(
          new LeaseRecord(id, applyPosition.revision(), ttl, 0, false, KeyRanges.NONE),
          applyPosition,
          KeyRanges.NONE);
    }

    @Override
    public void write(ByteWriter out) {
      out.putByte(LeaseCodec.GRANT).putLong(id).putVarint(ttl);
    }
  }

  /**
   * Starts the revocation of a lease. No key can be put under it any more. Its keys are deleted
   * next. If it has none, the lease is removed immediately.
   *
   * @param grantRevision grant revision of the lease; 0 means any lease with the id
   * @param term term in which the leader found the lease expired. In another term the entry has no
   *     effect, since another leader may have renewed the lease. 0 means a client's request
   */
  record Revoke(long id, long grantRevision, long term) implements LeaseOwnerCommand {

    @Override
    public List<Bytes> routes() {
      return List.of(LeaseRecord.key(id));
    }

    @Override
    public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
      LeaseRecord lease = view.leases().owned(id);
      if (lease == null || (grantRevision != 0 && lease.grantRevision() != grantRevision)) {
        return ApplyResult.refused(Refusal.LEASE_NOT_FOUND);
      }
      if (term != 0 && term != view.leases().term()) {
        return ApplyResult.refused(
            Refusal.invalid("quorate: the lease expiry was reported by a former leader"));
      }
      if (lease.revoking()) {
        return new ApplyResult(List.of(), done(lease, applyPosition, lease.ranges()));
      }
      if (lease.ranges().isEmpty()) {
        return new ApplyResult(
            List.of(),
            List.of(new LeaseChange.Owned(id, null)),
            done(lease, applyPosition, KeyRanges.NONE));
      }
      return changed(lease.ended(), applyPosition, lease.ranges());
    }

    @Override
    public void write(ByteWriter out) {
      out.putByte(LeaseCodec.REVOKE).putLong(id).putVarint(grantRevision).putVarint(term);
    }
  }

  /**
   * Records the remaining time of leases, so that a new leader does not start with the full TTL.
   * Also removes such checkpoints, before a keep-alive that contradicts them is acknowledged.
   *
   * @param term term of the leader that measured the time; in another term the entry has no effect
   * @param entries checkpoints; those of leases outside the region are ignored
   */
  record Checkpoint(long term, List<Entry> entries) implements LeaseOwnerCommand {
    /**
     * Checkpoint of one lease.
     *
     * @param remaining remaining seconds, rounded up; 0 removes the checkpoint
     */
    public record Entry(long id, long grantRevision, long remaining) {}

    public Checkpoint {
      entries = List.copyOf(entries);
    }

    @Override
    public List<Bytes> routes() {
      return List.of();
    }

    @Override
    public int weight() {
      return 32 + 24 * entries.size();
    }

    @Override
    public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
      if (term != view.leases().term()) {
        return ApplyResult.refused(
            Refusal.invalid("quorate: the remaining TTL was reported by a former leader"));
      }
      List<LeaseChange> changes = new ArrayList<>();
      for (Entry checkpoint : entries) {
        LeaseRecord lease = LeaseRecord.isOwnedBy(view.descriptor().range(), checkpoint.id())
            ? view.leases().owned(checkpoint.id())
            : null;
        if (lease != null
            && !lease.revoking()
            && lease.grantRevision() == checkpoint.grantRevision()
            && lease.remaining() != checkpoint.remaining()) {
          changes.add(
              new LeaseChange.Owned(checkpoint.id(), lease.withRemaining(checkpoint.remaining())));
        }
      }
      return new ApplyResult(
          List.of(),
          changes,
          new Outcome.Done(
              applyPosition.revision(),
              new Result.Leased(0, 0, 0, List.of(), changes.size(), false)));
    }

    @Override
    public void write(ByteWriter out) {
      out.putByte(LeaseCodec.CHECKPOINT).putVarint(term).putVarint(entries.size());
      entries.forEach(checkpoint -> out.putLong(checkpoint.id())
          .putVarint(checkpoint.grantRevision())
          .putVarint(checkpoint.remaining()));
    }
  }

  /**
   * Records in the owner region that a range may contain keys of the lease. Must be applied before
   * the first key is put there.
   *
   * @param range range of the region that registers
   */
  record Register(long id, KeyRange range) implements LeaseOwnerCommand {

    @Override
    public List<Bytes> routes() {
      return List.of(LeaseRecord.key(id));
    }

    @Override
    public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
      LeaseRecord lease = view.leases().owned(id);
      if (lease == null || lease.revoking()) {
        return ApplyResult.refused(Refusal.LEASE_NOT_FOUND);
      }
      KeyRanges known = lease.ranges().with(range);
      return known.equals(lease.ranges())
          ? new ApplyResult(List.of(), done(lease, applyPosition, KeyRanges.of(range)))
          : changed(lease.withRanges(known), applyPosition, KeyRanges.of(range));
    }

    @Override
    public int weight() {
      return 64 + range.start().length() + range.end().length();
    }

    @Override
    public void write(ByteWriter out) {
      out.putByte(LeaseCodec.REGISTER).putLong(id).putBytes(range.start()).putBytes(range.end());
    }
  }

  /** Removes a revoked lease after all its keys are deleted. Idempotent. */
  record Finish(long id, long grantRevision) implements LeaseOwnerCommand {

    @Override
    public List<Bytes> routes() {
      return List.of(LeaseRecord.key(id));
    }

    @Override
    public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
      LeaseRecord lease = view.leases().owned(id);
      boolean drops = lease != null && lease.revoking() && lease.grantRevision() == grantRevision;
      return new ApplyResult(
          List.of(),
          drops ? List.of(new LeaseChange.Owned(id, null)) : List.of(),
          new Outcome.Done(
              applyPosition.revision(),
              new Result.Leased(id, 0, grantRevision, List.of(), 0, false)));
    }

    @Override
    public void write(ByteWriter out) {
      out.putByte(LeaseCodec.FINISH).putLong(id).putVarint(grantRevision);
    }
  }

  private static ApplyResult changed(
      LeaseRecord now, ApplyPosition applyPosition, KeyRanges reported) {
    return new ApplyResult(
        List.of(),
        List.of(new LeaseChange.Owned(now.id(), now)),
        done(now, applyPosition, reported));
  }

  private static Outcome done(LeaseRecord lease, ApplyPosition applyPosition, KeyRanges reported) {
    return new Outcome.Done(
        applyPosition.revision(),
        new Result.Leased(
            lease.id(), lease.ttl(), lease.grantRevision(), reported.ranges(), 0, false));
  }
}
