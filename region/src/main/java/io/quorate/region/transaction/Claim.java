package io.quorate.region.transaction;

import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The keys that a request needs in one region, and its age. Immutable. */
public final class Claim {
  /** The age of a transaction that waits while it holds locks. Others may wait for these. */
  public static final long HOLDS_LOCKS = 1;

  /** The age of a write that has met a reservation. It comes before the next reservation. */
  public static final long MET_RESERVATION = 2;

  /** Estimated heap of a range in a claim, without its keys. */
  private static final int RANGE_BYTES = 256;

  /** What the owner does in its turn. */
  public enum Kind {
    /** A client's write outside of transactions. It takes no lock. */
    WRITE,
    /** The deletion of keys whose lease or time to live has ended. It takes no lock. */
    CLEANUP,
    /** A transaction locks the keys, which ends the turn. */
    LOCK,
    /** The same for a shared lock, which others of this kind may take at the same time. */
    SHARED_LOCK,
    /** A transaction reads and commits. Writes outside of transactions wait, too. */
    RESERVATION;

    boolean takesLocks() {
      return endsWithLock() || this == RESERVATION;
    }

    boolean endsWithLock() {
      return this == LOCK || this == SHARED_LOCK;
    }
  }

  private final Kind kind;
  private final TxnId owner;
  private final long since;
  private final RangeSet touched;
  private final RangeSet written;
  private final List<KeyRange> touchedRanges;
  private final List<KeyRange> writtenRanges;

  /**
   * @param owner the transaction, or a name that all attempts of another request share
   * @param since revision at which the owner was first tried; the lowest one is the oldest
   * @param read may include written keys
   */
  public Claim(Kind kind, TxnId owner, long since, List<KeyRange> read, List<KeyRange> written) {
    this.kind = kind;
    this.owner = owner;
    this.since = since;
    this.written = RangeSet.of(written);
    this.touched = RangeSet.of(read);
    written.forEach(touched::add);
    this.touchedRanges = touched.ranges();
    this.writtenRanges = this.written.ranges();
  }

  /** Returns the claim of a transaction that will lock one range. */
  public static Claim ofLock(TxnId owner, long since, KeyRange range, boolean writes) {
    return new Claim(Kind.LOCK, owner, since, List.of(range), writes ? List.of(range) : List.of());
  }

  /** Returns the claim of a transaction that will take a shared lock on one key. */
  public static Claim ofSharedLock(TxnId owner, long since, KeyRange key) {
    return new Claim(Kind.SHARED_LOCK, owner, since, List.of(), List.of(key));
  }

  public Kind kind() {
    return kind;
  }

  public TxnId owner() {
    return owner;
  }

  long since() {
    return since;
  }

  /** Returns all ranges, in key order. */
  List<KeyRange> touched() {
    return touchedRanges;
  }

  List<KeyRange> written() {
    return writtenRanges;
  }

  public Claim with(TxnId otherOwner, long otherSince) {
    return new Claim(kind, otherOwner, otherSince, touchedRanges, writtenRanges);
  }

  boolean isSingleKey() {
    return touchedRanges.size() == 1 && touchedRanges.get(0).isSingle();
  }

  long heapBytes() {
    return (long) RANGE_BYTES * (1 + touchedRanges.size() + writtenRanges.size())
        + Ranges.weight(touchedRanges)
        + Ranges.weight(writtenRanges);
  }

  /** Returns whether an access to the range is a conflict: at least one of the two writes. */
  boolean conflicts(KeyRange range, boolean writes) {
    return (writes ? touched : written).overlaps(range);
  }

  /** Returns whether the claim includes this access. */
  boolean covers(KeyRange range, boolean writes) {
    return (writes ? written : touched).covers(range);
  }

  boolean covers(Claim other) {
    return other.touchedRanges.stream().allMatch(touched::covers)
        && other.writtenRanges.stream().allMatch(written::covers);
  }

  /**
   * Returns conflicting locks of others, at most {@code limit}. A committed deletion does not
   * count: it may last for minutes, and the region clears the keys that a write needs.
   */
  public List<Lock> blockingLocks(LockView locks, int limit) {
    if (locks.isEmpty()) {
      return List.of();
    }
    Predicate<Lock> foreign = lock -> !lock.txn().equals(owner);
    List<Lock> found = new ArrayList<>(0);
    for (int i = 0; i < touchedRanges.size() && found.size() < limit; i++) {
      found.addAll(locks.writes(
          touchedRanges.get(i),
          limit - found.size(),
          lock -> foreign.test(lock)
              && !lock.isCommittedDeletion()
              && !(kind == Kind.SHARED_LOCK && lock.isShared())));
    }
    for (int i = 0; i < writtenRanges.size() && found.size() < limit; i++) {
      locks.reads(writtenRanges.get(i)).stream()
          .filter(foreign)
          .limit(limit - found.size())
          .forEach(found::add);
    }
    return List.copyOf(found);
  }
}
