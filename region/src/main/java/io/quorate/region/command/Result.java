package io.quorate.region.command;

import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.RangeResult;
import io.quorate.region.transaction.TxnRecord;
import java.util.List;
import java.util.Optional;

/** Result of one operation. */
public sealed interface Result {
  /** Estimates the heap that the stored keys and values in the result take. */
  default long heapBytes() {
    return 0;
  }

  /**
   * Result of a put.
   *
   * @param previous previous version of the key; empty if it was not requested or did not exist
   */
  record PutDone(Optional<KeyVersion> previous) implements Result {
    public static final PutDone PLAIN = new PutDone(Optional.empty());

    @Override
    public long heapBytes() {
      return previous.map(KeyVersion::heapBytes).orElse(0L);
    }
  }

  /**
   * Result of a delete.
   *
   * @param deleted number of deleted keys
   * @param previous deleted versions in key order; empty if not requested
   */
  record Deleted(long deleted, List<KeyVersion> previous) implements Result {
    public Deleted {
      previous = List.copyOf(previous);
    }

    @Override
    public long heapBytes() {
      return previous.stream().mapToLong(KeyVersion::heapBytes).sum();
    }
  }

  /** Result of an update, with the new number. */
  record Updated(long value) implements Result {}

  /** Result of an append. */
  record Appended() implements Result {
    public static final Appended DONE = new Appended();
  }

  /** Result of a range read. */
  record Found(RangeResult range) implements Result {

    @Override
    public long heapBytes() {
      return range.items().stream().mapToLong(KeyVersion::heapBytes).sum();
    }
  }

  /** Result of a restore. */
  record Restored() implements Result {
    public static final Restored DONE = new Restored();
  }

  /**
   * Result of a transaction.
   *
   * @param succeeded whether all compares held
   * @param results results of the executed branch, in order
   */
  record TxnDone(boolean succeeded, List<Result> results) implements Result {
    public TxnDone {
      results = List.copyOf(results);
    }

    @Override
    public long heapBytes() {
      long bytes = 0;
      for (Result result : results) {
        bytes += result.heapBytes();
      }
      return bytes;
    }
  }

  /**
   * Stands for a result that exceeds the {@link RegionView#resultBudget}. The command has taken
   * effect, and {@link LoggedCommand#replay} reads its result.
   *
   * @param heapBytes the budget that this needs
   */
  record Deferred(long heapBytes) implements Result {}

  /**
   * Result of a command on a lease.
   *
   * @param id lease id
   * @param ttl granted TTL in seconds; 0 where it does not apply
   * @param grantRevision grant revision; together with the id it identifies the lease
   * @param ranges ranges that may contain keys of the lease; for a key deletion, the range of the
   *     region
   * @param deleted number of deleted keys
   * @param more whether the command must be repeated to finish its work
   */
  record Leased(
      long id, long ttl, long grantRevision, List<KeyRange> ranges, long deleted, boolean more)
      implements Result {
    public Leased {
      ranges = List.copyOf(ranges);
    }
  }

  /** Result of an import. */
  record Imported() implements Result {
    public static final Imported DONE = new Imported();
  }

  /** Result of a prewrite. */
  record Prewritten() implements Result {
    public static final Prewritten DONE = new Prewritten();
  }

  /** Result of a commit, with the commit revision of the transaction. */
  record Committed(long revision) implements Result {}

  /** Result of a rollback. */
  record RolledBack() implements Result {
    public static final RolledBack DONE = new RolledBack();
  }

  /**
   * Result of a lock resolution.
   *
   * @param locks number of released locks
   * @param more whether keys of a deleted range remain
   */
  record Released(int locks, boolean more) implements Result {
    public Released(int locks) {
      this(locks, false);
    }
  }

  /** Result of a deletion of transaction records. */
  record Forgotten() implements Result {
    public static final Forgotten DONE = new Forgotten();
  }

  /**
   * State of a transaction at its primary key.
   *
   * @param revision commit revision, or least commit revision of a live transaction
   * @param spans ranges that the transaction locks, as far as known
   */
  record TxnState(Kind kind, long revision, List<KeyRange> spans) implements Result {
    public static final TxnState ABSENT = new TxnState(Kind.ABSENT, 0, List.of());

    /** State of the transaction. */
    public enum Kind {
      COMMITTED,
      ROLLED_BACK,
      LIVE,
      ABSENT
    }

    public TxnState {
      spans = List.copyOf(spans);
    }

    /** Returns the state of a decided transaction. */
    public static TxnState of(TxnRecord record) {
      return new TxnState(
          record.isCommitted() ? Kind.COMMITTED : Kind.ROLLED_BACK,
          record.committed(),
          record.spans());
    }
  }
}
