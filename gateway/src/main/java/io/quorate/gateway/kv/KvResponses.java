package io.quorate.gateway.kv;

import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.OpResult;
import io.quorate.client.PutResult;
import io.quorate.client.RangeResult;
import io.quorate.client.TxnResult;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.ResponseOp;
import io.quorate.proto.etcd.TxnResponse;
import java.util.List;

/** Converts the SDK's results to etcd's responses. Stateless. */
public final class KvResponses {
  /** Maximum size of an encoded key without the bytes of key and value. */
  private static final long OVERHEAD_BYTES = 64;

  private KvResponses() {}

  /** Returns the estimated size of a key in a message. */
  public static long bytes(KeyValue kv) {
    return kv.key().length() + kv.value().length() + OVERHEAD_BYTES;
  }

  /** Returns a range response that has only the keys. */
  static RangeResponse keys(List<KeyValue> kvs) {
    return RangeResponse.newBuilder()
        .addAllKvs(kvs.stream().map(KvResponses::keyValue).toList())
        .build();
  }

  /** Returns a deletion response that has only the previous keys. */
  static DeleteRangeResponse previousKeys(List<KeyValue> kvs) {
    return DeleteRangeResponse.newBuilder()
        .addAllPrevKvs(kvs.stream().map(KvResponses::keyValue).toList())
        .build();
  }

  /** Returns a put response that has only the previous key. */
  static PutResponse previousKey(List<KeyValue> one) {
    return PutResponse.newBuilder().setPrevKv(keyValue(one.get(0))).build();
  }

  /** Returns the response without the keys and values that were read. */
  static TxnResponse withoutKeys(TxnResponse whole) {
    TxnResponse.Builder small = whole.toBuilder();
    for (ResponseOp.Builder op : small.getResponsesBuilderList()) {
      switch (op.getResponseCase()) {
        case RESPONSE_RANGE -> op.getResponseRangeBuilder().clearKvs();
        case RESPONSE_PUT -> op.getResponsePutBuilder().clearPrevKv();
        case RESPONSE_DELETE_RANGE -> op.getResponseDeleteRangeBuilder().clearPrevKvs();
        case RESPONSE_TXN -> op.setResponseTxn(withoutKeys(op.getResponseTxn()));
        case RESPONSE_NOT_SET -> {}
      }
    }
    return small.build();
  }

  public static io.quorate.proto.etcd.mvcc.KeyValue keyValue(KeyValue kv) {
    return io.quorate.proto.etcd.mvcc.KeyValue.newBuilder()
        .setKey(kv.key().toByteString())
        .setCreateRevision(kv.createRevision())
        .setModRevision(kv.modRevision())
        .setVersion(kv.version())
        .setValue(kv.value().toByteString())
        .setLease(kv.lease())
        .build();
  }

  static RangeResponse range(ResponseHeader header, RangeResult result) {
    RangeResponse.Builder response = RangeResponse.newBuilder()
        .setHeader(header)
        .setMore(result.more())
        .setCount(result.count());
    result.kvs().forEach(kv -> response.addKvs(keyValue(kv)));
    return response.build();
  }

  static PutResponse put(ResponseHeader header, PutResult result) {
    PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
    result.previous().ifPresent(kv -> response.setPrevKv(keyValue(kv)));
    return response.build();
  }

  static DeleteRangeResponse delete(ResponseHeader header, DeleteResult result) {
    DeleteRangeResponse.Builder response =
        DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(result.deleted());
    result.previous().forEach(kv -> response.addPrevKvs(keyValue(kv)));
    return response.build();
  }

  static TxnResponse txn(ResponseHeader header, TxnResult result) {
    return new Inside(header.getRevision(), writes(result)).txn(header, result);
  }

  /** Returns whether an operation has changed a key. */
  static boolean writes(OpResult result) {
    return result instanceof PutResult
        || (result instanceof DeleteResult delete && delete.deleted() > 0)
        || (result instanceof TxnResult txn
            && txn.results().stream().anyMatch(KvResponses::writes));
  }

  /**
   * The operations of one transaction in their order. Their headers contain only a revision. Until
   * the first write it is the one before the transaction. Nested transactions have empty headers
   * (etcd server/etcdserver/txn).
   */
  private static final class Inside {
    private final ResponseHeader after;
    private ResponseHeader now;

    Inside(long revision, boolean writes) {
      after = ResponseHeader.newBuilder().setRevision(revision).build();
      now = writes ? after.toBuilder().setRevision(revision - 1).build() : after;
    }

    private TxnResponse txn(ResponseHeader header, TxnResult result) {
      TxnResponse.Builder response =
          TxnResponse.newBuilder().setHeader(header).setSucceeded(result.succeeded());
      result.results().forEach(each -> response.addResponses(operation(each)));
      return response.build();
    }

    private ResponseOp operation(OpResult result) {
      ResponseOp.Builder operation = ResponseOp.newBuilder();
      if (result instanceof TxnResult nested) {
        return operation
            .setResponseTxn(txn(ResponseHeader.getDefaultInstance(), nested))
            .build();
      }
      now = writes(result) ? after : now;
      if (result instanceof PutResult put) {
        operation.setResponsePut(put(now, put));
      } else if (result instanceof DeleteResult delete) {
        operation.setResponseDeleteRange(delete(now, delete));
      } else if (result instanceof RangeResult range) {
        operation.setResponseRange(range(now, range));
      }
      return operation.build();
    }
  }
}
