package io.quorate.gateway.kv;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.ResponseOp;
import io.quorate.proto.etcd.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Builds the large response of a transaction or deletion that ran without its large reads, see
 * {@link TxnSplit}. Its steps run one after the other. Used once.
 */
final class LargeTxn {
  private static final FieldDescriptor RESPONSES =
      TxnResponse.getDescriptor().findFieldByNumber(TxnResponse.RESPONSES_FIELD_NUMBER);

  private final LargeRange ranges;
  private final LargeMessage response;
  private final long revision;
  private final boolean wrote;
  private final List<TxnOp> executed = new ArrayList<>();
  private CompletableFuture<?> steps = CompletableFuture.completedFuture(null);

  /**
   * Creates the builder.
   *
   * @param revision revision of the transaction
   * @param wrote whether it has changed a key
   */
  LargeTxn(LargeRange ranges, LargeMessage response, long revision, boolean wrote) {
    this.ranges = ranges;
    this.response = response;
    this.revision = revision;
    this.wrote = wrote;
  }

  /** Completes the response of a transaction. */
  CompletableFuture<Void> complete(Txn txn, TxnResponse small) {
    txn(txn, small);
    return finish();
  }

  /** Completes the response of a deletion with the previous values. */
  CompletableFuture<Void> complete(KeyRange keys, DeleteRangeResponse small) {
    delete(keys, small, revisionBefore());
    return finish();
  }

  private CompletableFuture<Void> finish() {
    run(response::requireOneMessage);
    return steps.handle((done, failure) -> {
      if (failure == null) {
        return null;
      }
      // The usual errors of a read would tell the client that nothing was written.
      throw wrote ? committedAt(revision, failure) : EtcdErrors.of(failure);
    });
  }

  /** Returns the error of a write whose response could not be read. */
  static StatusRuntimeException committedAt(long revision, Throwable failure) {
    return Status.UNKNOWN
        .withDescription("quorate: the write was committed at revision " + revision
            + ", but its response could not be read: " + EtcdErrors.text(failure))
        .asRuntimeException();
  }

  private long revisionBefore() {
    return wrote ? revision - 1 : revision;
  }

  private void txn(Txn txn, TxnResponse small) {
    run(() -> response.add(small.toBuilder().clearResponses().build()));
    List<TxnOp> ops = small.getSucceeded() ? txn.success() : txn.failure();
    for (int i = 0; i < ops.size(); i++) {
      run(() -> response.begin(RESPONSES));
      operation(ops.get(i), small.getResponses(i));
      run(response::end);
    }
  }

  private void operation(TxnOp op, ResponseOp small) {
    if (op instanceof TxnOp.Nested || TxnSplit.returnsAny(op)) {
      run(() -> response.begin(
          ResponseOp.getDescriptor().findFieldByNumber(small.getResponseCase().getNumber())));
      if (op instanceof TxnOp.Nested nested) {
        txn(nested.txn(), small.getResponseTxn());
      } else if (op instanceof TxnOp.Range read) {
        range(read, small.getResponseRange(), revisionOf(op));
      } else if (op instanceof TxnOp.Put) {
        addPrevious(
            TxnSplit.range(op), small.getResponsePut(), revisionOf(op), KvResponses::previousKey);
      } else {
        delete(TxnSplit.range(op), small.getResponseDeleteRange(), revisionOf(op));
      }
      run(response::end);
    } else {
      run(() -> response.add(small));
    }
    if (!(op instanceof TxnOp.Nested)) {
      executed.add(op);
    }
  }

  /** Returns the revision whose state an operation has seen. */
  private long revisionOf(TxnOp op) {
    return TxnSplit.touches(executed, op) ? revision : revisionBefore();
  }

  private void range(TxnOp.Range read, RangeResponse small, long at) {
    run(() -> response.add(small.toBuilder().clearMore().build()));
    steps = steps
        .thenCompose(before -> ranges.append(
            read.range(), LargeRange.pinned(read.options(), at), response, KvResponses::keys))
        .thenAcceptAsync(
            found ->
                response.add(RangeResponse.newBuilder().setMore(found.more()).build()),
            response.executor());
  }

  private void delete(KeyRange keys, DeleteRangeResponse small, long at) {
    addPrevious(keys, small, at, KvResponses::previousKeys);
  }

  private void addPrevious(
      KeyRange keys, Message small, long at, Function<List<KeyValue>, Message> fields) {
    run(() -> response.add(small));
    steps = steps.thenCompose(before ->
        ranges.append(keys, LargeRange.pinned(RangeOptions.DEFAULT, at), response, fields));
  }

  private void run(Runnable step) {
    steps = steps.thenRunAsync(step, response.executor());
  }
}
