package io.quorate.store.serve;

import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.NumberResult;
import io.quorate.client.OpResult;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RevisionFilter;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.wire.Messages;
import io.quorate.model.Bytes;
import io.quorate.model.NumberChange;
import io.quorate.model.Wire;
import io.quorate.proto.DeleteRangeResponse;
import io.quorate.proto.Operation;
import io.quorate.proto.OperationResponse;
import io.quorate.proto.PutRequest;
import io.quorate.proto.PutResponse;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.RangeResponse;
import io.quorate.proto.TxnRequest;
import io.quorate.proto.TxnResponse;
import io.quorate.proto.UpdateResponse;
import java.util.List;
import java.util.Optional;

/**
 * Converts a delegated transaction to the SDK's values, and its result to a response. The inverse
 * of {@link Messages}. Pure.
 */
final class DelegatedMessages {
  private DelegatedMessages() {}

  /** @throws IllegalArgumentException if the SDK cannot have built the message */
  static Txn txn(TxnRequest message) {
    Txn txn = parse(message);
    // The permissions were checked on the message, so the transaction must mean exactly the same.
    if (!Messages.txn(txn).equals(message)) {
      throw unsupported();
    }
    return txn;
  }

  private static IllegalArgumentException unsupported() {
    return new IllegalArgumentException("the transaction has an unknown operation or option");
  }

  private static Txn parse(TxnRequest message) {
    return new Txn(
        message.getComparesList().stream().map(DelegatedMessages::compare).toList(),
        message.getSuccessList().stream().map(DelegatedMessages::operation).toList(),
        message.getFailureList().stream().map(DelegatedMessages::operation).toList());
  }

  private static Compare compare(io.quorate.proto.Compare message) {
    return new Compare(
        Wire.range(message.getRange()),
        switch (message.getTarget()) {
          case COMPARE_VERSION -> Compare.Target.VERSION;
          case COMPARE_CREATE -> Compare.Target.CREATE_REVISION;
          case COMPARE_MOD -> Compare.Target.MOD_REVISION;
          case COMPARE_VALUE -> Compare.Target.VALUE;
          case COMPARE_LEASE -> Compare.Target.LEASE;
          case UNRECOGNIZED -> throw unsupported();
        },
        Compare.Relation.valueOf(message.getResult().name()),
        message.getNumber(),
        Bytes.of(message.getValue()));
  }

  private static TxnOp operation(Operation message) {
    return switch (message.getKindCase()) {
      case RANGE -> range(message.getRange());
      case PUT -> put(message.getPut());
      case UPDATE ->
        new TxnOp.Update(
            Bytes.of(message.getUpdate().getKey()),
            NumberChange.of(message.getUpdate().getUpdate())
                .orElseThrow(DelegatedMessages::unsupported));
      case DELETE_RANGE ->
        TxnOp.delete(
            Wire.range(message.getDeleteRange().getRange()),
            new DeleteOptions(message.getDeleteRange().getPrevious(), Optional.empty()));
      case TXN -> TxnOp.txn(parse(message.getTxn()));
      case KIND_NOT_SET -> throw unsupported();
    };
  }

  private static TxnOp put(PutRequest put) {
    PutOptions options = new PutOptions(
        put.getLease(),
        put.getPrevious(),
        put.getIgnoreValue(),
        put.getIgnoreLease(),
        Optional.empty(),
        put.getTtlMs());
    return TxnOp.put(
        Bytes.of(put.getKey()),
        Bytes.of(put.getValue()),
        put.getKeepDeadline() ? options.keepingDeadline() : options);
  }

  private static TxnOp range(RangeRequest read) {
    SortTarget target = switch (read.getSortTarget()) {
      case SORT_KEY -> SortTarget.KEY;
      case SORT_VERSION -> SortTarget.VERSION;
      case SORT_CREATE -> SortTarget.CREATE;
      case SORT_MOD -> SortTarget.MOD;
      case SORT_VALUE -> SortTarget.VALUE;
      case UNRECOGNIZED -> throw unsupported();
    };
    boolean descending = read.getSortOrder() == io.quorate.proto.SortOrder.SORT_DESCEND;
    return TxnOp.range(
        Wire.range(read.getRange()),
        new RangeOptions(
            read.getLimit(),
            read.getRevision(),
            target,
            descending ? SortOrder.DESCENDING : SortOrder.ASCENDING,
            read.getKeysOnly(),
            read.getCountOnly(),
            !read.getSkipCount(),
            new RevisionFilter(
                read.getMinModRevision(),
                read.getMaxModRevision(),
                read.getMinCreateRevision(),
                read.getMaxCreateRevision()),
            Optional.empty(),
            read.getBelowCompacted(),
            read.getSerializable()));
  }

  static TxnResponse response(Txn txn, TxnResult result) {
    List<TxnOp> executed = result.succeeded() ? txn.success() : txn.failure();
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(result.succeeded());
    for (int i = 0; i < executed.size(); i++) {
      response.addResponses(response(executed.get(i), result.results().get(i)));
    }
    return response.build();
  }

  private static OperationResponse.Builder response(TxnOp operation, OpResult result) {
    OperationResponse.Builder response = OperationResponse.newBuilder();
    return switch (operation.message().getKindCase()) {
      case RANGE -> {
        RangeResult found = (RangeResult) result;
        yield response.setRange(RangeResponse.newBuilder()
            .addAllKvs(messages(found.kvs()))
            .setMore(found.more())
            .setCount(found.count()));
      }
      case PUT -> {
        PutResponse.Builder put = PutResponse.newBuilder();
        ((PutResult) result).previous().map(Messages::keyValue).ifPresent(put::setPrevious);
        yield response.setPut(put);
      }
      case UPDATE ->
        response.setUpdate(UpdateResponse.newBuilder().setValue(((NumberResult) result).value()));
      case DELETE_RANGE -> {
        DeleteResult deleted = (DeleteResult) result;
        yield response.setDeleteRange(DeleteRangeResponse.newBuilder()
            .setDeleted(deleted.deleted())
            .addAllPrevious(messages(deleted.previous())));
      }
      case TXN -> response.setTxn(response(((TxnOp.Nested) operation).txn(), (TxnResult) result));
      case KIND_NOT_SET -> throw new IllegalStateException("an empty operation was executed");
    };
  }

  private static List<io.quorate.proto.KeyValue> messages(List<KeyValue> kvs) {
    return kvs.stream().map(Messages::keyValue).toList();
  }
}
