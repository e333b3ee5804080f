package io.quorate.client;

import com.google.protobuf.MessageLite;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.GetRequest;
import io.quorate.proto.PutRequest;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.RestoreRequest;
import io.quorate.proto.TxnRequest;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A request to one region, and the conversion of its response. Immutable.
 *
 * @param <T> type of the result
 */
interface RegionOperation<T> {
  OpKind kind();

  /** Returns the key that selects the region. */
  Bytes key();

  /** Returns the range of all keys involved; null if {@link #key} is the only one. */
  default @Nullable KeyRange span() {
    return null;
  }

  /** Returns whether the operation is not idempotent. */
  default boolean writes() {
    return false;
  }

  /** Returns whether the request carries an idempotency key, which allows retries after an unknown outcome. */
  default boolean named() {
    return writes();
  }

  /** Returns whether to wait for locks of other transactions. Otherwise the operation fails on them. */
  default boolean heedsLocks() {
    return true;
  }

  /** Returns the kind of the request in a lock conflict. Some reads can pass locks. */
  default LockWait.Kind lockWait() {
    return LockWait.Kind.WRITE;
  }

  /** Returns the same read bound to a revision. Other operations return themselves. */
  default RegionOperation<T> at(long revision) {
    return this;
  }

  /** Returns whether any replica may serve the request. */
  default boolean anyReplica() {
    return false;
  }

  int sizeBytes();

  void fill(Request.Builder request);

  /** Returns the expected type of the response body. */
  Response.BodyCase answer();

  T result(Response response);

  /** An operation whose body is one protobuf message. */
  interface OfMessage<T> extends RegionOperation<T> {
    MessageLite body();

    @Override
    default int sizeBytes() {
      return body().getSerializedSize();
    }
  }

  /** An operation on a range of keys in one region. */
  interface OfSpan<T> extends OfMessage<T> {
    @Override
    KeyRange span();

    @Override
    default Bytes key() {
      return span().start();
    }
  }

  /** Reads the newest version of a key. */
  record Get(Bytes key, GetRequest body) implements OfMessage<Optional<KeyValue>> {
    static Get of(Bytes key) {
      return new Get(key, GetRequest.newBuilder().setKey(key.toByteString()).build());
    }

    @Override
    public OpKind kind() {
      return OpKind.GET;
    }

    @Override
    public LockWait.Kind lockWait() {
      return LockWait.Kind.GET;
    }

    @Override
    public void fill(Request.Builder request) {
      request.setGet(body);
    }

    @Override
    public Response.BodyCase answer() {
      return Response.BodyCase.GET;
    }

    @Override
    public Optional<KeyValue> result(Response response) {
      return response.getGet().hasKv()
          ? Optional.of(KeyValue.of(response.getGet().getKv()))
          : Optional.empty();
    }
  }

  /** Puts one key. */
  record Put(Bytes key, PutRequest body) implements OfMessage<PutResult> {
    @Override
    public OpKind kind() {
      return OpKind.PUT;
    }

    @Override
    public boolean writes() {
      return true;
    }

    @Override
    public void fill(Request.Builder request) {
      request.setPut(body);
    }

    @Override
    public Response.BodyCase answer() {
      return Response.BodyCase.PUT;
    }

    @Override
    public PutResult result(Response response) {
      return PutResult.of(response.getRevision(), response.getPut());
    }
  }

  /** Deletes keys of one region. */
  record Delete(KeyRange span, DeleteRangeRequest body) implements OfSpan<DeleteResult> {
    @Override
    public OpKind kind() {
      return OpKind.DELETE;
    }

    @Override
    public boolean writes() {
      return true;
    }

    @Override
    public void fill(Request.Builder request) {
      request.setDeleteRange(body);
    }

    @Override
    public Response.BodyCase answer() {
      return Response.BodyCase.DELETE_RANGE;
    }

    @Override
    public DeleteResult result(Response response) {
      return DeleteResult.of(response.getRevision(), response.getDeleteRange());
    }
  }

  /**
   * Reads the part of a range that is in one region.
   *
   * @param heedsLocks whether to resolve or wait for locks; otherwise the read fails on them
   */
  record RangePart(KeyRange span, RangeRequest body, boolean heedsLocks)
      implements OfSpan<RangeResult> {
    @Override
    public boolean anyReplica() {
      return body.getSerializable();
    }

    @Override
    public OpKind kind() {
      return OpKind.RANGE;
    }

    @Override
    public LockWait.Kind lockWait() {
      return LockWait.Kind.RANGE;
    }

    @Override
    public RangePart at(long revision) {
      // The region chose this revision after the read had started. It may have been compacted
      // since.
      return body.getRevision() > 0
          ? this
          : new RangePart(
              span,
              body.toBuilder().setRevision(revision).setBelowCompacted(true).build(),
              heedsLocks);
    }

    @Override
    public void fill(Request.Builder request) {
      request.setRange(body);
    }

    @Override
    public Response.BodyCase answer() {
      return Response.BodyCase.RANGE;
    }

    @Override
    public RangeResult result(Response response) {
      return RangeResult.of(response.getRevision(), response.getRange());
    }
  }

  /** Restores keys from a backup in one region. Idempotent. */
  record Restore(KeyRange span, RestoreRequest body) implements OfSpan<Boolean> {
    @Override
    public OpKind kind() {
      return OpKind.RESTORE;
    }

    @Override
    public int sizeBytes() {
      return Math.max(1, body.getSerializedSize() - Protocol.RESTORE_OVERHEAD_BYTES);
    }

    @Override
    public void fill(Request.Builder request) {
      request.setRestore(body);
    }

    @Override
    public Response.BodyCase answer() {
      return Response.BodyCase.RESTORE;
    }

    @Override
    public Boolean result(Response response) {
      return true;
    }
  }

  /** Commits a transaction in one region. The span covers all its keys. */
  record Commit(KeyRange span, boolean writes, TxnRequest body) implements OfSpan<TxnResult> {
    /** Creates the operation with the smallest range that contains all keys of the transaction. */
    static Commit of(Txn txn) {
      Bytes[] bounds = new Bytes[2];
      txn.ranges(range -> {
        if (bounds[0] == null) {
          bounds[0] = range.start();
          bounds[1] = range.end();
        } else {
          bounds[0] = range.start().compareTo(bounds[0]) < 0 ? range.start() : bounds[0];
          bounds[1] = KeyRange.compareEnds(range.end(), bounds[1]) > 0 ? range.end() : bounds[1];
        }
      });
      KeyRange span =
          bounds[0] == null ? KeyRange.single(Bytes.EMPTY) : KeyRange.of(bounds[0], bounds[1]);
      return new Commit(span, txn.writes(), txn.message());
    }

    @Override
    public OpKind kind() {
      return OpKind.TXN;
    }

    @Override
    public void fill(Request.Builder request) {
      request.setTxn(body);
    }

    @Override
    public Response.BodyCase answer() {
      return Response.BodyCase.TXN;
    }

    @Override
    public TxnResult result(Response response) {
      return TxnResult.of(response.getRevision(), response.getTxn());
    }
  }
}
