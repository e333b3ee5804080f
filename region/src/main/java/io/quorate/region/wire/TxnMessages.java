package io.quorate.region.wire;

import io.quorate.memory.MemoryBudget;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.RequestKind;
import io.quorate.model.Wire;
import io.quorate.proto.AppendRequest;
import io.quorate.proto.CheckTxnRequest;
import io.quorate.proto.CommitRequest;
import io.quorate.proto.LockInfo;
import io.quorate.proto.LockKind;
import io.quorate.proto.LockWaitRequest;
import io.quorate.proto.PrewriteRequest;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.RollbackRequest;
import io.quorate.proto.TxnHeartbeatRequest;
import io.quorate.proto.TxnMutation;
import io.quorate.proto.TxnPut;
import io.quorate.proto.TxnRecordInfo;
import io.quorate.proto.TxnStateResponse;
import io.quorate.proto.WriteConflict;
import io.quorate.region.command.Append;
import io.quorate.region.command.Result;
import io.quorate.region.command.Validation;
import io.quorate.region.command.txn.CommitWithAppend;
import io.quorate.region.command.txn.DeleteTxnRecords;
import io.quorate.region.command.txn.LastAgentCommit;
import io.quorate.region.command.txn.OnePhaseCommit;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.command.txn.PrimaryTxnCommand;
import io.quorate.region.command.txn.ResolveLocks;
import io.quorate.region.command.txn.TxnAppend;
import io.quorate.region.order.Footprint;
import io.quorate.region.transaction.Lock;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.TxnKeyError;
import io.quorate.region.transaction.TxnLimits;
import io.quorate.region.transaction.TxnRecord;
import io.quorate.region.transaction.WriteLock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Converts between messages of distributed transactions and commands, outcomes and locks.
 * Stateless.
 */
public final class TxnMessages {
  /** The keys of a deleted range count on from its position, and must not overflow it. */
  private static final int MAX_RANGE_SUB = Integer.MAX_VALUE / 2;

  private TxnMessages() {}

  /** Returns whether the request is a query about transactions that may not need a log entry. */
  public static boolean isQuery(Request request) {
    return RequestKind.of(request).path() == RequestKind.Path.TXN_QUERY;
  }

  static Parsed parse(Request request) {
    try {
      return switch (request.getBodyCase()) {
        case PREWRITE -> prewrite(request.getPrewrite());
        case COMMIT -> commit(request.getCommit());
        case ROLLBACK -> rollback(request.getRollback());
        case CHECK_TXN -> check(request.getCheckTxn());
        case TXN_HEARTBEAT -> heartbeat(request.getTxnHeartbeat());
        case SCAN_LOCKS ->
          new Parsed.Txns(Footprint.of(Wire.range(request.getScanLocks().getRange())), 0);
        case LOCK_WAIT -> await(request.getLockWait());
        case RESOLVE_LOCKS -> resolve(request.getResolveLocks().getResolutionsList());
        case FORGET_TXN -> forget(request);
        default -> throw new IllegalArgumentException("quorate: not a transaction request");
      };
    } catch (IllegalArgumentException malformed) {
      return new Parsed.Refused(
          io.quorate.region.command.Refusal.invalid(String.valueOf(malformed.getMessage())));
    }
  }

  private static Parsed await(LockWaitRequest request) {
    KeyRange range = Wire.range(request.getRange());
    if (request.getSince() > 0 && (!range.isSingle() || request.getTxnId().isEmpty())) {
      throw malformed("a lock wait needs exactly one transaction and one key");
    }
    List<KeyRange> reserved =
        request.getReservation().getRangesList().stream().map(Wire::range).toList();
    if (reserved.size() > TxnLimits.MAX_SPANS
        || request.getReservation().getWritten().getRangesCount() > TxnLimits.MAX_SPANS
        || reserved.stream().anyMatch(one -> one.isEmpty() || !range.contains(one))) {
      throw malformed("a reservation may have at most " + TxnLimits.MAX_SPANS
          + " ranges, not empty and within the range of its request");
    }
    if (request.hasReservation() || !request.getTxnId().isEmpty()) {
      var _ = id(request.getTxnId());
    }
    if (!request.getReservation().getPreviousTxnId().isEmpty()) {
      var _ = id(request.getReservation().getPreviousTxnId());
    }
    return new Parsed.Txns(Footprint.of(range), 0);
  }

  private static Parsed prewrite(PrewriteRequest request) {
    TxnId txn = id(request.getTxnId());
    ReadWriteSet what = new ReadWriteSet(
        writes(request.getMutationsList()),
        request.getReadsList().stream().map(Wire::range).toList());
    if (what.writes().isEmpty() && what.reads().isEmpty()) {
      throw malformed("a prewrite needs at least one key");
    }
    long start = positive(request.getStartRevision());
    for (ReadWriteSet.Write write : what.writes()) {
      boolean alone = what.writes().size() == 1 && what.reads().isEmpty() && !request.getAtOnce();
      if (write.intent().range().isPresent()
          && (!alone
              || write.keys().isEmpty()
              || write.keys().contains(Bytes.of(request.getPrimary())))) {
        throw malformed(
            "a deleted range must be alone in its prewrite, not empty, and without the primary key");
      }
      if (write.shared()
          && (write.update().isEmpty()
              || !write.intent().blind()
              || request.getAtOnce()
              || write.key().equals(Bytes.of(request.getPrimary())))) {
        throw malformed("only a blind update of a key other than the primary may share its lock");
      }
    }
    if (request.hasAppend() && !(request.getAtOnce() && request.getLastAgent())) {
      throw malformed("only the prewrite of a last agent may have an append");
    }
    if (request.getAtOnce()) {
      OnePhaseCommit commit = new OnePhaseCommit(txn, start, what);
      return new Parsed.Write(request.getLastAgent() ? lastAgent(request, commit) : commit);
    }
    int ttl = request.getTtlMs();
    if (ttl < 1 || ttl > TxnLimits.MAX_TTL_MILLIS) {
      throw malformed("a transaction TTL must be 1 to " + TxnLimits.MAX_TTL_MILLIS + " ms");
    }
    long locks = (long) what.writes().size() + what.reads().size();
    if (locks * request.getPrimary().size() > MemoryBudget.LARGEST_TRANSACTION) {
      throw malformed("each lock has a copy of the primary key, and these exceed "
          + MemoryBudget.LARGEST_TRANSACTION + " bytes in one region; use fewer or shorter keys");
    }
    LockHolder lockHolder =
        new LockHolder(txn, start, key(Bytes.of(request.getPrimary())), ttl, request.getYielding());
    return new Parsed.Write(new Prewrite(lockHolder, what, spans(request)));
  }

  /** A deletion is refused, since it may leave no version by which a retry is recognized. */
  private static LastAgentCommit lastAgent(PrewriteRequest request, OnePhaseCommit commit) {
    List<ReadWriteSet.Write> writes = commit.what().writes();
    if (request.getReadsCount() > 0
        || !writes.get(0).key().equals(Bytes.of(request.getPrimary()))
        || writes.stream().anyMatch(write -> write.intent().delete())) {
      throw malformed("a last-agent commit may only put or update keys, the primary key first");
    }
    if (!request.hasAppend()) {
      return new LastAgentCommit(commit, spans(request), Optional.empty());
    }
    Append append = append(request.getAppend(), key(Bytes.of(request.getAppend().getFrom())));
    require(Validation.check(append));
    return new LastAgentCommit(
        commit,
        spans(request),
        Optional.of(new TxnAppend(append, Math.max(0, request.getAppendSub()))));
  }

  private static List<KeyRange> spans(PrewriteRequest request) {
    if (request.getSpansCount() > TxnLimits.MAX_SPANS) {
      throw malformed("a transaction may have at most " + TxnLimits.MAX_SPANS + " spans");
    }
    return request.getSpansList().stream().map(Wire::range).toList();
  }

  private static List<ReadWriteSet.Write> writes(List<TxnMutation> mutations) {
    List<ReadWriteSet.Write> writes = new ArrayList<>(mutations.size());
    Set<Bytes> keys = new HashSet<>();
    for (TxnMutation mutation : mutations) {
      Bytes key = key(Bytes.of(mutation.getKey()));
      if (!keys.add(key)
          || mutation.getSub() < 0
          || (mutation.hasDeleteRange() && mutation.getSub() > MAX_RANGE_SUB)) {
        throw malformed("key " + key + " is listed twice or has no position in the prewrite");
      }
      writes.add(write(key, mutation));
    }
    return writes;
  }

  private static ReadWriteSet.Write write(Bytes key, TxnMutation mutation) {
    if (mutation.hasDeleteRange()) {
      return new ReadWriteSet.Write(
          key,
          WriteLock.Intent.deleting(
              mutation.getSub(),
              new WriteLock.DeletedRange(Bytes.of(mutation.getDeleteRange().getEnd()), false)));
    }
    Optional<NumberChange> update = NumberChange.of(mutation.getUpdate());
    if (!mutation.hasPut() && !mutation.hasDelete() && update.isEmpty()) {
      throw malformed("a mutation must be a put, a delete or an update");
    }
    TxnPut put = mutation.getPut();
    require(Validation.checkTtl(put.getTtlMs(), put.getLease() != 0 || put.getKeepLease()));
    if (put.getKeepLease() && put.getLease() != 0) {
      throw malformed("a put that keeps its lease must not name one");
    }
    return new ReadWriteSet.Write(
        key,
        new WriteLock.Intent(
            mutation.getSub(),
            mutation.hasDelete(),
            put.getLease(),
            Bytes.of(put.getValue()),
            put.getTtlMs(),
            mutation.getBlind(),
            Optional.empty(),
            put.getKeepDeadline() && put.getTtlMs() > 0),
        update,
        put.getKeepLease(),
        mutation.getShared());
  }

  private static void require(Optional<io.quorate.region.command.Refusal> refusal) {
    if (refusal.isPresent()) {
      throw new IllegalArgumentException(refusal.get().message());
    }
  }

  private static Parsed commit(CommitRequest request) {
    PrimaryTxnCommand.Commit commit = new PrimaryTxnCommand.Commit(
        id(request.getTxnId()),
        key(Bytes.of(request.getPrimary())),
        request.hasAppend() ? 0 : positive(request.getCommitRevision()),
        request.getRangesList().stream().map(Wire::range).toList());
    if (!request.hasAppend()) {
      return new Parsed.Write(commit);
    }
    Append append = append(request.getAppend(), commit.key());
    require(Validation.check(append));
    return new Parsed.Write(
        new CommitWithAppend(commit, append, Math.max(0, request.getAppendSub())));
  }

  static Append append(AppendRequest request, Bytes from) {
    return new Append(
        Bytes.of(request.getPrefix()), from, Bytes.of(request.getValue()), request.getTtlMs());
  }

  private static Parsed rollback(RollbackRequest request) {
    return new Parsed.Write(new PrimaryTxnCommand.RollBack(
        id(request.getTxnId()),
        positive(request.getStartRevision()),
        key(Bytes.of(request.getKey())),
        request.getRangesList().stream().map(Wire::range).toList()));
  }

  private static Parsed check(CheckTxnRequest request) {
    var _ = id(request.getTxnId());
    return new Parsed.Txns(
        Footprint.of(key(Bytes.of(request.getPrimary()))),
        Math.max(positive(request.getStartRevision()), request.getPushAbove()));
  }

  private static Parsed heartbeat(TxnHeartbeatRequest request) {
    var _ = id(request.getTxnId());
    return new Parsed.Txns(Footprint.of(key(Bytes.of(request.getPrimary()))), 0);
  }

  private static Parsed resolve(List<io.quorate.proto.Resolution> resolutions) {
    List<ResolveLocks.Resolution> all = new ArrayList<>(resolutions.size());
    int ranges = 0;
    for (io.quorate.proto.Resolution one : resolutions) {
      List<KeyRange> where = one.getRangesList().stream().map(Wire::range).toList();
      ranges += where.size();
      TxnId txn = id(one.getTxnId());
      all.add(
          switch (one.getOutcomeCase()) {
            case COMMITTED ->
              new ResolveLocks.Resolution(
                  txn, ResolveLocks.Fate.COMMITTED, positive(one.getCommitted()), where);
            case ROLLED_BACK ->
              new ResolveLocks.Resolution(txn, ResolveLocks.Fate.ROLLED_BACK, 0, where);
            case PUSHED ->
              new ResolveLocks.Resolution(
                  txn, ResolveLocks.Fate.PUSHED, positive(one.getPushed()), where);
            case OUTCOME_NOT_SET -> throw malformed("a lock resolution needs an outcome");
          });
    }
    if (all.isEmpty() || all.size() > ResolveLocks.MAX_TXNS || ranges > ResolveLocks.MAX_RANGES) {
      throw malformed("one request resolves locks of 1 to " + ResolveLocks.MAX_TXNS
          + " transactions and up to " + ResolveLocks.MAX_RANGES + " ranges");
    }
    return new Parsed.Write(new ResolveLocks(all));
  }

  private static Parsed forget(Request request) {
    List<DeleteTxnRecords.Decided> all = request.getForgetTxn().getTxnsList().stream()
        .map(one ->
            new DeleteTxnRecords.Decided(id(one.getTxnId()), key(Bytes.of(one.getPrimary()))))
        .toList();
    if (all.isEmpty() || all.size() > DeleteTxnRecords.MAX) {
      throw malformed(
          "1 to " + DeleteTxnRecords.MAX + " transaction records may be deleted at once");
    }
    return new Parsed.Write(new DeleteTxnRecords(all));
  }

  /** Decodes a transaction id. */
  public static TxnId id(com.google.protobuf.ByteString bytes) {
    return TxnId.of(Bytes.of(bytes));
  }

  private static Bytes key(Bytes key) {
    if (key.isEmpty()) {
      throw malformed("a key is missing");
    }
    return key;
  }

  private static long positive(long revision) {
    if (revision <= 0) {
      throw malformed("a revision is missing");
    }
    return revision;
  }

  private static IllegalArgumentException malformed(String reason) {
    return new IllegalArgumentException("quorate: " + reason);
  }

  /**
   * Returns the message for the state of a transaction.
   *
   * @param ttlLeft remaining milliseconds of a live transaction; 0 for others
   */
  public static TxnStateResponse state(Result.TxnState state, long ttlLeft) {
    TxnStateResponse.Builder message = TxnStateResponse.newBuilder();
    switch (state.kind()) {
      case COMMITTED -> message.setCommitted(state.revision());
      case ROLLED_BACK -> message.setRolledBack(TxnStateResponse.RolledBack.getDefaultInstance());
      case LIVE ->
        message.setLive(TxnStateResponse.Live.newBuilder()
            .setTtlLeftMs((int) ttlLeft)
            .setMinCommit(state.revision()));
      case ABSENT -> message.setAbsent(TxnStateResponse.Absent.getDefaultInstance());
    }
    state.spans().forEach(span -> message.addSpans(Wire.range(span)));
    return message.build();
  }

  /** Returns the message for a lock, without its age. */
  public static LockInfo.Builder lock(Lock lock) {
    return LockInfo.newBuilder()
        .setRange(Wire.range(lock.range()))
        .setKind(lock instanceof WriteLock ? LockKind.WRITE_LOCK : LockKind.READ_LOCK)
        .setTxnId(lock.txn().toBytes().toByteString())
        .setPrimary(lock.lockHolder().primary().toByteString())
        .setStartRevision(lock.lockHolder().start())
        .setMinCommit(lock.minCommit())
        .setTtlMs(lock.lockHolder().ttlMillis());
  }

  /** Returns the message for a transaction record, for display. */
  public static TxnRecordInfo record(TxnRecord record) {
    TxnRecordInfo.Builder message = TxnRecordInfo.newBuilder()
        .setTxnId(record.txn().toBytes().toByteString())
        .setPrimary(record.key().toByteString())
        .setStartRevision(record.start())
        .setCommitted(record.committed());
    record.spans().forEach(span -> message.addSpans(Wire.range(span)));
    return message.build();
  }

  /** Adds the details of a transaction conflict to a refusal. */
  static void add(Refusal.Builder refusal, TxnKeyError txnKeyError) {
    if (refusal.getCode() == RefusalCode.INVALID_ARGUMENT) {
      refusal.setTooLarge(txnKeyError instanceof TxnKeyError.TooLarge);
    }
    if (txnKeyError instanceof TxnKeyError.Locks locks) {
      locks.locks().forEach(lock -> refusal.addLocks(lock(lock)));
    } else if (txnKeyError instanceof TxnKeyError.Conflict conflict) {
      refusal.setConflict(WriteConflict.newBuilder()
          .setKey(conflict.key().toByteString())
          .setRevision(conflict.revision()));
    } else if (txnKeyError instanceof TxnKeyError.TooLow low) {
      refusal.setMinCommit(low.minCommit());
    } else if (txnKeyError instanceof TxnKeyError.Committed committed) {
      refusal.setCommitted(committed.revision());
    }
  }
}
