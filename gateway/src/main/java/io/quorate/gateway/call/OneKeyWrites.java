package io.quorate.gateway.call;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the writes that concern one key, such as all of Kubernetes' updates. However the
 * regions are split, the gateway sends such a write to one store, and does nothing else for it.
 */
final class OneKeyWrites {
  private OneKeyWrites() {}

  static boolean contains(Object request) {
    return request instanceof PutRequest
        || (request instanceof DeleteRangeRequest delete && delete.getRangeEnd().isEmpty())
        || (request instanceof TxnRequest txn && writesOneKey(txn));
  }

  private static boolean writesOneKey(TxnRequest txn) {
    ByteString key = null;
    boolean writes = false;
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (RequestOp operation : branch) {
        ByteString own = singleKey(operation);
        if (own == null || (key != null && !own.equals(key))) {
          return false;
        }
        key = own;
        writes |= !operation.hasRequestRange();
      }
    }
    for (Compare compare : txn.getCompareList()) {
      if (!compare.getKey().equals(key) || !compare.getRangeEnd().isEmpty()) {
        return false;
      }
    }
    return writes;
  }

  private static @Nullable ByteString singleKey(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_PUT -> operation.getRequestPut().getKey();
      case REQUEST_RANGE ->
        operation.getRequestRange().getRangeEnd().isEmpty()
            ? operation.getRequestRange().getKey()
            : null;
      case REQUEST_DELETE_RANGE ->
        operation.getRequestDeleteRange().getRangeEnd().isEmpty()
            ? operation.getRequestDeleteRange().getKey()
            : null;
      case REQUEST_TXN, REQUEST_NOT_SET -> null;
    };
  }
}
