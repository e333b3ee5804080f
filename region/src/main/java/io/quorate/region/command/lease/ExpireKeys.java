package io.quorate.region.command.lease;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.LeaseCommand;
import io.quorate.region.command.LockConflicts;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.OperationProperties;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.Result;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.Version;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes keys whose time to live has passed. Skips a key whose time was started again, and one
 * that a transaction has locked. The result says whether there were locked ones.
 *
 * <p>The command needs no term: once the time of a version has passed, that stays true for every
 * later leader.
 */
public record ExpireKeys(List<Expired> keys)
    implements LeaseCommand, OperationProperties.WithoutData {
  /** A key with the revision of the write that started its time. */
  public record Expired(Bytes key, long modRevision) {}

  public ExpireKeys {
    keys = List.copyOf(keys);
  }

  @Override
  public List<Bytes> routes() {
    return keys.stream().map(Expired::key).toList();
  }

  @Override
  public KeyRange written() {
    return KeyRange.ALL;
  }

  @Override
  public int weight() {
    return 64 + keys.stream().mapToInt(expired -> 16 + expired.key().length()).sum();
  }

  @Override
  public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
    long revision = applyPosition.revision();
    List<Mutation> mutations = new ArrayList<>(keys.size());
    List<LeaseChange> changes = new ArrayList<>(keys.size());
    boolean locked = false;
    for (Expired expired : keys) {
      Version newest = view.head(expired.key());
      if (!hasEnded(view, expired, newest)) {
        continue;
      }
      if (!view.locks().isEmpty() && LockConflicts.isLocked(view.locks(), expired.key(), null)) {
        locked = true;
        continue;
      }
      Version tombstone = Version.tombstone(revision, mutations.size());
      mutations.add(new Mutation(expired.key(), tombstone));
      LeaseChange.addMoves(expired.key(), newest, tombstone, changes);
    }
    Result result = new Result.Leased(0, 0, 0, List.of(), mutations.size(), locked);
    return new ApplyResult(mutations, changes, new Outcome.Done(revision, result));
  }

  /** Returns whether the time of the newest version is the one that has passed. */
  private static boolean hasEnded(RegionView view, Expired expired, Version newest) {
    if (newest.ttlMillis() == 0 || newest.modRevision() <= expired.modRevision()) {
      return newest.ttlMillis() > 0 && newest.modRevision() == expired.modRevision();
    }
    return view.leases()
        .expiry(expired.key())
        .filter(expiry -> expiry.modRevision() == expired.modRevision())
        .isPresent();
  }

  @Override
  public void write(ByteWriter out) {
    out.putByte(LeaseCodec.EXPIRE_KEYS).putVarint(keys.size());
    keys.forEach(expired -> out.putBytes(expired.key()).putVarint(expired.modRevision()));
  }

  static ExpireKeys read(ByteReader in) {
    int count = in.takeCount();
    List<Expired> keys = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      keys.add(new Expired(in.takeBytes(), in.takeVarint()));
    }
    return new ExpireKeys(keys);
  }
}
