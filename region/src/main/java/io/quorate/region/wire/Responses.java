package io.quorate.region.wire;

import io.quorate.model.Bytes;
import io.quorate.model.RegionError;
import io.quorate.model.Wire;
import io.quorate.proto.AppendResponse;
import io.quorate.proto.CommitResponse;
import io.quorate.proto.DeleteRangeResponse;
import io.quorate.proto.ForgetTxnResponse;
import io.quorate.proto.GetResponse;
import io.quorate.proto.ImportResponse;
import io.quorate.proto.KeyValue;
import io.quorate.proto.OperationResponse;
import io.quorate.proto.PrewriteResponse;
import io.quorate.proto.PutResponse;
import io.quorate.proto.RangeResponse;
import io.quorate.proto.ResolveLocksResponse;
import io.quorate.proto.Response;
import io.quorate.proto.RestoreResponse;
import io.quorate.proto.RollbackResponse;
import io.quorate.proto.TxnResponse;
import io.quorate.proto.UpdateResponse;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.Result;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.RangeResult;
import io.quorate.region.mvcc.Version;
import java.util.List;

/** Converts outcomes to response messages. The caller sets the request id. Stateless. */
public final class Responses {
  private Responses() {}

  /**
   * Converts an outcome.
   *
   * @throws IllegalArgumentException for an outcome after which the command must be proposed again
   */
  public static Response.Builder of(Outcome outcome) {
    Response.Builder response = Response.newBuilder();
    if (outcome instanceof Outcome.Done done) {
      return put(response.setRevision(done.revision()), done.result());
    }
    if (outcome instanceof Outcome.Refused refused) {
      return response.setRefusal(refusal(refused.refusal()));
    }
    if (outcome instanceof Outcome.EpochMismatch mismatch) {
      return of(new RegionError.EpochMismatch(
          List.of(mismatch.current()),
          "region " + mismatch.current().id() + " has epoch "
              + mismatch.current().epoch()));
    }
    throw new IllegalArgumentException("outcome has no response: " + outcome);
  }

  public static Response.Builder of(RegionError error) {
    return Response.newBuilder().setRegionError(Wire.error(error));
  }

  public static Response.Builder of(Refusal refusal) {
    return Response.newBuilder().setRefusal(refusal(refusal));
  }

  /** Returns the response to a get. It has no snapshot revision. */
  public static Response.Builder ofGet(Bytes key, Version version) {
    GetResponse.Builder get = GetResponse.newBuilder();
    if (version.isLive()) {
      get.setKv(keyValue(key, version));
    }
    return Response.newBuilder().setGet(get);
  }

  private static Response.Builder put(Response.Builder response, Result result) {
    return switch (result) {
      case Result.PutDone putDone -> response.setPut(put(putDone));
      case Result.Deleted deleted -> response.setDeleteRange(deleted(deleted));
      case Result.Found found -> response.setRange(range(found.range()));
      case Result.Updated updated -> response.setUpdate(updated(updated));
      case Result.TxnDone txnDone -> response.setTxn(txn(txnDone));
      case Result.Appended _ -> response.setAppend(AppendResponse.getDefaultInstance());
      case Result.Imported _ -> response.setImportKeys(ImportResponse.getDefaultInstance());
      case Result.Restored _ -> response.setRestore(RestoreResponse.getDefaultInstance());
      case Result.Leased leased -> response.setLease(LeaseMessages.of(leased));
      case Result.Prewritten _ -> response.setPrewrite(PrewriteResponse.getDefaultInstance());
      case Result.Committed committed ->
        response.setCommit(CommitResponse.newBuilder().setCommitRevision(committed.revision()));
      case Result.RolledBack _ -> response.setRollback(RollbackResponse.getDefaultInstance());
      case Result.Released released -> response.setResolveLocks(released(released));
      case Result.Forgotten _ -> response.setForgetTxn(ForgetTxnResponse.getDefaultInstance());
      case Result.TxnState txnState -> response.setTxnState(TxnMessages.state(txnState, 0));
      case Result.Deferred _ ->
        throw new IllegalArgumentException("a deferred result must be read first");
    };
  }

  private static OperationResponse.Builder inTxn(Result result) {
    OperationResponse.Builder response = OperationResponse.newBuilder();
    return switch (result) {
      case Result.PutDone putDone -> response.setPut(put(putDone));
      case Result.Deleted deleted -> response.setDeleteRange(deleted(deleted));
      case Result.Found found -> response.setRange(range(found.range()));
      case Result.Updated updated -> response.setUpdate(updated(updated));
      case Result.TxnDone txnDone -> response.setTxn(txn(txnDone));
      default ->
        throw new IllegalArgumentException(
            "no operation of a transaction has the result " + result.getClass().getSimpleName());
    };
  }

  private static UpdateResponse updated(Result.Updated updated) {
    return UpdateResponse.newBuilder().setValue(updated.value()).build();
  }

  private static ResolveLocksResponse released(Result.Released released) {
    return ResolveLocksResponse.newBuilder()
        .setReleased(released.locks())
        .setMore(released.more())
        .build();
  }

  private static PutResponse put(Result.PutDone put) {
    return put.previous()
        .map(
            previous -> PutResponse.newBuilder().setPrevious(keyValue(previous)).build())
        .orElse(PutResponse.getDefaultInstance());
  }

  private static DeleteRangeResponse deleted(Result.Deleted deleted) {
    DeleteRangeResponse.Builder message =
        DeleteRangeResponse.newBuilder().setDeleted(deleted.deleted());
    deleted.previous().forEach(previous -> message.addPrevious(keyValue(previous)));
    return message.build();
  }

  private static RangeResponse range(RangeResult range) {
    RangeResponse.Builder message =
        RangeResponse.newBuilder().setMore(range.more()).setCount(range.count());
    range.items().forEach(item -> message.addKvs(keyValue(item)));
    return message.build();
  }

  private static TxnResponse txn(Result.TxnDone txn) {
    TxnResponse.Builder message = TxnResponse.newBuilder().setSucceeded(txn.succeeded());
    txn.results().forEach(result -> message.addResponses(inTxn(result)));
    return message.build();
  }

  private static io.quorate.proto.Refusal refusal(Refusal refusal) {
    io.quorate.proto.Refusal.Builder message = io.quorate.proto.Refusal.newBuilder()
        .setCode(refusal.code())
        .setMessage(refusal.message())
        .setCompacted(refusal.compacted());
    TxnMessages.add(message, refusal.txnKeyError());
    return message.build();
  }

  private static KeyValue keyValue(KeyVersion item) {
    return keyValue(item.key(), item.version());
  }

  /** Returns the message for a version of a key. */
  public static KeyValue keyValue(Bytes key, Version version) {
    return KeyValue.newBuilder()
        .setKey(key.toByteString())
        .setValue(version.value().toByteString())
        .setCreateRevision(version.createRevision())
        .setModRevision(version.modRevision())
        .setVersion(version.version())
        .setLease(version.lease())
        .setTtlMs(version.ttlMillis())
        .build();
  }
}
