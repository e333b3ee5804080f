package io.quorate.region.serve.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import io.quorate.region.command.Command;
import io.quorate.region.command.lease.ExpireKeys;
import io.quorate.region.command.lease.LeaseKeyCommand;
import io.quorate.region.serve.call.Call;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.transaction.Claim;
import io.quorate.region.transaction.Claim.Kind;
import io.quorate.region.transaction.Lock;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.TxnLimits;
import java.util.ArrayList;
import java.util.List;

/**
 * Names the keys that a write outside of transactions really needs, and gives all its attempts one
 * name. Its age is that of its first refusal. May block on disk I/O.
 */
record WriteClaims(RegionStore store) {
  static Kind kind(Command command) {
    return command instanceof LeaseKeyCommand ? Kind.CLEANUP : Kind.WRITE;
  }

  /** The attempts of a write share its idempotency key, or else its client and its keys. */
  static TxnId owner(Call call) {
    if (call.command() instanceof LeaseKeyCommand.Close close) {
      return revocation(close.id(), close.grantRevision());
    }
    if (call.command() instanceof LeaseKeyCommand.DeleteKeys delete) {
      return revocation(delete.id(), delete.grantRevision());
    }
    long sequence = call.request().message().getSequence();
    return new TxnId(
        call.request().clientId(), sequence != 0 ? sequence : call.footprint().hashCode());
  }

  static TxnId revocation(long lease, long grantRevision) {
    return new TxnId(lease, grantRevision);
  }

  /** The negative half distinguishes it from every revocation. */
  static TxnId owner(ExpireKeys.Expired expired) {
    return new TxnId(expired.modRevision(), Long.MIN_VALUE | expired.key().hashCode());
  }

  Claim of(ExpireKeys.Expired expired) {
    return new Claim(
        Kind.CLEANUP, owner(expired), age(), List.of(), List.of(KeyRange.single(expired.key())));
  }

  /** @param met locks for which the write was refused */
  Claim of(Call call, List<Lock> met) {
    Command command = call.command();
    if (!(command instanceof LeaseKeyCommand)) {
      return new Claim(
          Kind.WRITE, owner(call), age(), bounded(command.touches()), bounded(command.writes()));
    }
    // A revocation also waits for the locks that put new keys under its lease.
    List<KeyRange> awaited =
        met.stream().map(Lock::range).filter(KeyRange::isSingle).toList();
    List<KeyRange> deleted =
        command instanceof LeaseKeyCommand.DeleteKeys delete ? keysOf(delete.id()) : List.of();
    return new Claim(Kind.CLEANUP, owner(call), age(), awaited, deleted);
  }

  private long age() {
    return Math.max(Claim.HOLDS_LOCKS, store.lastRevision()) + 1;
  }

  /** The last range of a large lease stands for all its further keys. */
  private List<KeyRange> keysOf(long lease) {
    List<Bytes> keys = store.leases().keys(lease, store.descriptor().range(), TxnLimits.MAX_SPANS);
    List<KeyRange> ranges = new ArrayList<>(keys.stream().map(KeyRange::single).toList());
    if (keys.size() == TxnLimits.MAX_SPANS) {
      ranges.add(
          KeyRange.of(keys.get(keys.size() - 1), store.descriptor().range().end()));
    }
    return ranges;
  }

  private static List<KeyRange> bounded(List<KeyRange> ranges) {
    List<KeyRange> sorted = RangeSet.of(ranges).ranges();
    if (sorted.size() <= TxnLimits.MAX_SPANS) {
      return sorted;
    }
    List<KeyRange> first = new ArrayList<>(sorted.subList(0, TxnLimits.MAX_SPANS - 1));
    first.add(KeyRange.of(
        sorted.get(first.size()).start(), sorted.get(sorted.size() - 1).end()));
    return first;
  }
}
