package io.quorate.client.wire;

import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.NumberOptions;
import io.quorate.client.NumberResult;
import io.quorate.client.OpResult;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.SortTarget;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.Wire;
import io.quorate.proto.AppendRequest;
import io.quorate.proto.CompareResult;
import io.quorate.proto.CompareTarget;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.DeleteRangeResponse;
import io.quorate.proto.OperationResponse;
import io.quorate.proto.PutRequest;
import io.quorate.proto.PutResponse;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.RangeResponse;
import io.quorate.proto.TxnRequest;
import io.quorate.proto.TxnResponse;
import io.quorate.proto.UpdateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Converts the values of the API to the messages of a region, and its responses to results. Pure.
 */
public final class Messages {
  private Messages() {}

  public static PutRequest put(Bytes key, Bytes value, PutOptions options) {
    PutRequest.Builder request =
        PutRequest.newBuilder().setKey(key.toByteString()).setValue(value.toByteString());
    return request
        .setLease(options.lease())
        .setTtlMs(options.newKeyTtlMillis())
        .setPrevious(options.previous())
        .setIgnoreValue(options.ignoreValue())
        .setIgnoreLease(options.ignoreLease() && !options.keepDeadline())
        .setKeepDeadline(options.keepDeadline())
        .build();
  }

  public static UpdateRequest update(Bytes key, NumberChange change, NumberOptions options) {
    return UpdateRequest.newBuilder()
        .setKey(key.toByteString())
        .setUpdate(change.message())
        .setKeepDeadline(options.keepDeadline())
        .setTtlMs(options.ttlMillis())
        .build();
  }

  public static DeleteRangeRequest delete(KeyRange range, DeleteOptions options) {
    return DeleteRangeRequest.newBuilder()
        .setRange(Wire.range(range))
        .setPrevious(options.previous())
        .build();
  }

  public static AppendRequest.Builder append(TxnOp.Append append) {
    return AppendRequest.newBuilder()
        .setPrefix(append.prefix().toByteString())
        .setValue(append.value().toByteString())
        .setTtlMs(append.ttlMillis());
  }

  public static RangeRequest.Builder range(KeyRange range, RangeOptions options) {
    RangeRequest.Builder request = RangeRequest.newBuilder()
        .setRange(Wire.range(range))
        .setLimit(options.limit())
        .setRevision(options.revision())
        .setKeysOnly(options.keysOnly())
        .setCountOnly(options.countOnly())
        .setSkipCount(!options.count())
        .setBelowCompacted(options.belowCompacted())
        .setSerializable(options.stale())
        .setMinModRevision(options.filter().minMod())
        .setMaxModRevision(options.filter().maxMod())
        .setMinCreateRevision(options.filter().minCreate())
        .setMaxCreateRevision(options.filter().maxCreate());
    if (!options.inKeyOrder()) {
      request.setSortTarget(
          switch (options.target()) {
            case KEY -> io.quorate.proto.SortTarget.SORT_KEY;
            case VERSION -> io.quorate.proto.SortTarget.SORT_VERSION;
            case CREATE -> io.quorate.proto.SortTarget.SORT_CREATE;
            case MOD -> io.quorate.proto.SortTarget.SORT_MOD;
            case VALUE -> io.quorate.proto.SortTarget.SORT_VALUE;
          });
      request.setSortOrder(
          switch (options.order()) {
            case ASCENDING -> io.quorate.proto.SortOrder.SORT_ASCEND;
            case DESCENDING -> io.quorate.proto.SortOrder.SORT_DESCEND;
          });
    }
    return request;
  }

  /** Same as {@link #range}, for a caller that continues after a page in either key order. */
  public static RangeRequest.Builder page(KeyRange range, RangeOptions options) {
    return range(range, options)
        .setReversePages(options.target() == SortTarget.KEY && !options.inKeyOrder());
  }

  public static TxnRequest txn(Txn txn) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    txn.compares().forEach(compare -> request.addCompares(compare(compare)));
    txn.success().forEach(op -> request.addSuccess(op.message()));
    txn.failure().forEach(op -> request.addFailure(op.message()));
    return request.build();
  }

  private static io.quorate.proto.Compare compare(Compare compare) {
    return io.quorate.proto.Compare.newBuilder()
        .setRange(Wire.range(compare.range()))
        .setTarget(
            switch (compare.target()) {
              case VERSION -> CompareTarget.COMPARE_VERSION;
              case CREATE_REVISION -> CompareTarget.COMPARE_CREATE;
              case MOD_REVISION -> CompareTarget.COMPARE_MOD;
              case VALUE -> CompareTarget.COMPARE_VALUE;
              case LEASE -> CompareTarget.COMPARE_LEASE;
            })
        .setResult(
            switch (compare.relation()) {
              case EQUAL -> CompareResult.EQUAL;
              case GREATER -> CompareResult.GREATER;
              case LESS -> CompareResult.LESS;
              case NOT_EQUAL -> CompareResult.NOT_EQUAL;
            })
        .setNumber(compare.number())
        .setValue(compare.value().toByteString())
        .build();
  }

  public static io.quorate.proto.KeyValue keyValue(KeyValue kv) {
    return io.quorate.proto.KeyValue.newBuilder()
        .setKey(kv.key().toByteString())
        .setValue(kv.value().toByteString())
        .setCreateRevision(kv.createRevision())
        .setModRevision(kv.modRevision())
        .setVersion(kv.version())
        .setLease(kv.lease())
        .setTtlMs(kv.ttlMillis())
        .build();
  }

  public static PutResult result(long revision, PutResponse message) {
    return new PutResult(
        revision,
        message.hasPrevious() ? Optional.of(KeyValue.of(message.getPrevious())) : Optional.empty());
  }

  public static DeleteResult result(long revision, DeleteRangeResponse message) {
    return new DeleteResult(
        revision,
        message.getDeleted(),
        message.getPreviousList().stream().map(KeyValue::of).toList());
  }

  public static RangeResult result(long revision, RangeResponse message) {
    return new RangeResult(
        revision,
        message.getKvsList().stream().map(KeyValue::of).toList(),
        message.getMore(),
        message.getCount());
  }

  public static TxnResult result(long revision, TxnResponse message) {
    return new TxnResult(
        revision,
        message.getSucceeded(),
        message.getResponsesList().stream().map(each -> result(revision, each)).toList());
  }

  /** Gives each range of the transaction that has read at an earlier revision that revision. */
  public static TxnResult withReadRevisions(TxnRequest request, TxnResult result) {
    var executed = result.succeeded() ? request.getSuccessList() : request.getFailureList();
    List<OpResult> results = new ArrayList<>(result.results());
    for (int i = 0; i < results.size(); i++) {
      long named = executed.get(i).getRange().getRevision();
      if (results.get(i) instanceof RangeResult found && named > 0) {
        results.set(i, new RangeResult(named, found.kvs(), found.more(), found.count()));
      } else if (results.get(i) instanceof TxnResult nested) {
        results.set(i, withReadRevisions(executed.get(i).getTxn(), nested));
      }
    }
    return new TxnResult(result.revision(), result.succeeded(), results);
  }

  private static OpResult result(long revision, OperationResponse message) {
    return switch (message.getKindCase()) {
      case RANGE -> result(revision, message.getRange());
      case PUT -> result(revision, message.getPut());
      case UPDATE -> new NumberResult(revision, message.getUpdate().getValue());
      case DELETE_RANGE -> result(revision, message.getDeleteRange());
      case TXN -> result(revision, message.getTxn());
      case KIND_NOT_SET ->
        throw new IllegalStateException("the transaction response has no result");
    };
  }
}
