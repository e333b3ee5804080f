package io.quorate.region.command.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.OperationProperties;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.Result;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.transaction.Ranges;
import io.quorate.region.transaction.TxnId;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies decisions of transactions to their other locks in this region. Ignores keys without
 * locks, and does not release locks on primary keys.
 */
public record ResolveLocks(List<Resolution> resolutions)
    implements TransactionCommand, OperationProperties.WithoutData {
  /** Maximum number of transactions in one command. */
  public static final int MAX_TXNS = 256;

  /** Maximum number of ranges in one command. */
  public static final int MAX_RANGES = 1024;

  /** Decision on a transaction. */
  public enum Fate {
    COMMITTED,
    ROLLED_BACK,
    PUSHED
  }

  /**
   * Decision on one transaction, with the locks to resolve.
   *
   * @param revision commit revision, or new least commit revision of a pushed transaction; 0 for a
   *     rollback
   * @param ranges ranges that may contain its locks
   */
  public record Resolution(TxnId txn, Fate fate, long revision, List<KeyRange> ranges) {
    public Resolution {
      ranges = List.copyOf(ranges);
    }
  }

  public ResolveLocks {
    resolutions = List.copyOf(resolutions);
  }

  @Override
  public boolean within(KeyRange range) {
    return resolutions.stream().allMatch(one -> Ranges.within(one.ranges(), range));
  }

  @Override
  public List<Bytes> routes() {
    return List.of();
  }

  @Override
  public List<KeyRange> reaches() {
    List<KeyRange> all = new ArrayList<>();
    resolutions.forEach(one -> all.addAll(one.ranges()));
    return all;
  }

  @Override
  public long claims() {
    return resolutions.stream().mapToLong(Resolution::revision).max().orElse(0);
  }

  @Override
  public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
    Release release = new Release(view);
    long newest = 0;
    for (Resolution one : resolutions) {
      switch (one.fate()) {
        case COMMITTED -> {
          int before = release.mutations().size();
          release.commit(one.txn(), one.revision(), one.ranges(), null);
          if (release.mutations().size() > before) {
            newest = Math.max(newest, one.revision());
          }
        }
        case ROLLED_BACK -> release.rollBack(one.txn(), one.ranges(), null);
        case PUSHED -> release.push(one.txn(), one.revision(), one.ranges());
      }
    }
    return release.result(new Outcome.Done(
        Math.max(newest, release.committedUpdate()),
        new Result.Released(release.count(), release.hasMore())));
  }

  @Override
  public int weight() {
    int weight = 16;
    for (Resolution one : resolutions) {
      weight += 32 + Ranges.weight(one.ranges());
    }
    return weight;
  }

  @Override
  public void write(ByteWriter out) {
    out.putByte(TransactionCodec.RESOLVE).putVarint(resolutions.size());
    for (Resolution one : resolutions) {
      one.txn().write(out);
      out.putByte(TransactionCodec.DECISIONS.indexOf(one.fate())).putVarint(one.revision());
      Ranges.write(out, one.ranges());
    }
  }
}
