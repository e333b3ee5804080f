package io.quorate.client.txn;

import io.quorate.client.RefusedException;
import io.quorate.client.TxnOp;
import io.quorate.client.txn.CommitRequests.Head;
import io.quorate.client.wire.Messages;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.CheckTxnRequest;
import io.quorate.proto.CommitRequest;
import io.quorate.proto.ForgetTxnRequest;
import io.quorate.proto.PrewriteRequest;
import io.quorate.proto.Refusal;
import io.quorate.proto.Resolution;
import io.quorate.proto.RollbackRequest;
import io.quorate.proto.TxnDelete;
import io.quorate.proto.TxnDeleteRange;
import io.quorate.proto.TxnHeartbeatRequest;
import io.quorate.proto.TxnMutation;
import io.quorate.proto.TxnPut;
import io.quorate.proto.TxnStateResponse;
import java.util.List;

/**
 * Builds the requests of transactions, and translates the responses and refusals of regions. Pure.
 */
final class TxnMessages {
  private TxnMessages() {}

  static PrewriteRequest.Builder prewrite(Head head, Part part) {
    PrewriteRequest.Builder body = PrewriteRequest.newBuilder()
        .setTxnId(head.id().id().toByteString())
        .setStartRevision(head.id().start())
        .setPrimary(head.id().primary().toByteString())
        .setTtlMs((int) head.ttlMillis());
    part.writes().forEach(write -> body.addMutations(mutation(write)));
    part.reads().forEach(read -> body.addReads(Wire.range(read)));
    return body;
  }

  /** The placeholder of an append is not written. It only selects the region. */
  static PrewriteRequest lastAgent(Head head, Part part) {
    PrewriteRequest.Builder body = prewrite(head, part.keeping(write -> !write.isAppend()));
    for (KeyWrite write : part.writes()) {
      if (write.evaluated() instanceof TxnOp.Append append) {
        body.setAppend(Messages.append(append)).setAppendSub(write.sub());
        body.getAppendBuilder().setFrom(write.key().toByteString());
      }
    }
    return body.setAtOnce(true)
        .setLastAgent(true)
        .addAllSpans(head.spans().stream().map(Wire::range).toList())
        .build();
  }

  private static TxnMutation mutation(KeyWrite write) {
    TxnMutation.Builder mutation = TxnMutation.newBuilder()
        .setKey(write.key().toByteString())
        .setSub(write.sub())
        .setBlind(write.blind())
        .setShared(write.shared());
    if (write.evaluated() instanceof TxnOp.Update update) {
      return mutation.setUpdate(update.change().message()).build();
    }
    if (write.evaluated() instanceof TxnOp.Delete delete) {
      return mutation
          .setDeleteRange(
              TxnDeleteRange.newBuilder().setEnd(delete.range().end().toByteString()))
          .build();
    }
    Bytes value = write.value();
    return value == null
        ? mutation.setDelete(TxnDelete.getDefaultInstance()).build()
        : mutation
            .setPut(TxnPut.newBuilder()
                .setValue(value.toByteString())
                .setLease(write.keepLease() ? 0 : write.lease())
                .setKeepLease(write.keepLease())
                .setTtlMs(write.ttlMillis())
                .setKeepDeadline(write.keepDeadline()))
            .build();
  }

  static CommitRequest commit(Head head, Part part, long revision) {
    CommitRequest.Builder request = CommitRequest.newBuilder();
    for (KeyWrite write : part.writes()) {
      if (write.evaluated() instanceof TxnOp.Append append) {
        request.setAppend(Messages.append(append)).setAppendSub(write.sub());
      }
    }
    return request
        .setTxnId(head.id().id().toByteString())
        .setPrimary(head.id().primary().toByteString())
        .setCommitRevision(revision)
        .addRanges(Wire.range(part.span()))
        .build();
  }

  static RollbackRequest rollback(Head head, Part part, Bytes key) {
    return RollbackRequest.newBuilder()
        .setTxnId(head.id().id().toByteString())
        .setStartRevision(head.id().start())
        .setKey(key.toByteString())
        .addRanges(Wire.range(part.span()))
        .build();
  }

  /** Returns the rollback of another client's transaction at its primary. */
  static RollbackRequest rollback(TransactionId id) {
    return RollbackRequest.newBuilder()
        .setTxnId(id.id().toByteString())
        .setStartRevision(id.start())
        .setKey(id.primary().toByteString())
        .build();
  }

  static TxnHeartbeatRequest heartbeat(Head head) {
    return TxnHeartbeatRequest.newBuilder()
        .setTxnId(head.id().id().toByteString())
        .setPrimary(head.id().primary().toByteString())
        .setTtlMs((int) head.ttlMillis())
        .build();
  }

  static CheckTxnRequest check(TransactionId id, long pushAbove, boolean rollBackAbsent) {
    return CheckTxnRequest.newBuilder()
        .setTxnId(id.id().toByteString())
        .setStartRevision(id.start())
        .setPrimary(id.primary().toByteString())
        .setPushAbove(pushAbove)
        .setRollBackAbsent(rollBackAbsent)
        .build();
  }

  static ForgetTxnRequest forget(List<TransactionId> ids) {
    ForgetTxnRequest.Builder request = ForgetTxnRequest.newBuilder();
    for (TransactionId id : ids) {
      request.addTxns(ForgetTxnRequest.Decided.newBuilder()
          .setTxnId(id.id().toByteString())
          .setPrimary(id.primary().toByteString()));
    }
    return request.build();
  }

  static PrimaryState state(TxnStateResponse response) {
    List<KeyRange> spans = response.getSpansList().stream().map(Wire::range).toList();
    return switch (response.getStateCase()) {
      case COMMITTED -> new PrimaryState.Committed(response.getCommitted(), spans);
      case ROLLED_BACK -> new PrimaryState.RolledBack(spans);
      case LIVE ->
        new PrimaryState.Live(
            response.getLive().getTtlLeftMs(), response.getLive().getMinCommit(), spans);
      case ABSENT, STATE_NOT_SET -> new PrimaryState.Absent();
    };
  }

  static List<ForeignLock> locks(Refusal refusal) {
    return refusal.getLocksList().stream().map(ForeignLock::of).toList();
  }

  /**
   * Converts the refusal of a region.
   *
   * @param revision commit revision of the request; 0 if it was not a commit
   */
  static CommitEvent event(int part, RefusedException refused, long revision) {
    Refusal refusal = refused.refusal();
    String words = String.valueOf(refused.getMessage());
    return switch (refusal.getCode()) {
      case SPANS_REGIONS -> new CommitEvent.Moved(part, List.of());
      case LOCKED -> new CommitEvent.Locked(part, locks(refusal));
      case WRITE_CONFLICT, BELOW_FLOOR ->
        new CommitEvent.Conflicted(
            part,
            Bytes.of(refusal.getConflict().getKey()),
            refusal.getConflict().getRevision(),
            words);
      case ROLLED_BACK ->
        revision > 0
            ? new CommitEvent.CommitRefused(part, words)
            : new CommitEvent.Conflicted(part, Bytes.EMPTY, words);
      case COMMIT_TOO_LOW -> new CommitEvent.Pushed(part, revision, refusal.getMinCommit());
      case TXN_UNKNOWN -> new CommitEvent.Vanished(part);
      default -> new CommitEvent.Refused(part, refusal.getCode(), words);
    };
  }

  static Resolution resolution(TransactionId id, PrimaryState state) {
    Resolution.Builder resolution = Resolution.newBuilder().setTxnId(id.id().toByteString());
    if (state instanceof PrimaryState.Committed committed) {
      resolution.setCommitted(committed.revision());
    } else {
      resolution.setRolledBack(true);
    }
    return resolution.build();
  }
}
