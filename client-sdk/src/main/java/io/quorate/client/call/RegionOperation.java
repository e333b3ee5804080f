package io.quorate.client.call;

import com.google.protobuf.MessageLite;
import io.quorate.client.AppendResult;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.NumberResult;
import io.quorate.client.PutResult;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.wire.Messages;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.RequestKind;
import io.quorate.model.SequentialKeys;
import io.quorate.proto.AppendRequest;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.GetRequest;
import io.quorate.proto.PutRequest;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.RestoreRequest;
import io.quorate.proto.TxnRequest;
import io.quorate.proto.UpdateRequest;
import io.quorate.proto.WriteConflict;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A request to one region, and the conversion of its response. Immutable.
 *
 * @param <T> type of the result
 */
public interface RegionOperation<T> {
  RequestKind kind();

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

  /**
   * Returns whether the request carries an idempotency key, which allows retries after an unknown
   * outcome.
   */
  default boolean hasIdempotencyKey() {
    return writes();
  }

  /**
   * Returns whether to wait for locks of other transactions. Otherwise the operation fails on them.
   */
  default boolean respectsLocks() {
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

  /** Returns the same read in a form that {@link #at} can bind. Others return themselves. */
  default RegionOperation<T> asSnapshot() {
    return this;
  }

  /** Returns whether any replica may serve the request. */
  default boolean anyReplica() {
    return false;
  }

  /**
   * Returns the operation that continues this one in another region; empty if the refusal is final.
   *
   * @param outcomeUnknown whether an earlier attempt may have been executed
   */
  default Optional<RegionOperation<T>> redirect(Refusal refusal, boolean outcomeUnknown) {
    return Optional.empty();
  }

  int sizeBytes();

  void fill(Request.Builder request);

  /** Returns the expected type of the response body. */
  Response.BodyCase responseType();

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
    public static Get of(Bytes key) {
      return new Get(key, GetRequest.newBuilder().setKey(key.toByteString()).build());
    }

    @Override
    public RequestKind kind() {
      return RequestKind.GET;
    }

    @Override
    public LockWait.Kind lockWait() {
      return LockWait.Kind.GET;
    }

    @Override
    public SnapshotGet asSnapshot() {
      KeyRange range = KeyRange.single(key);
      return new SnapshotGet(new RangePart(
          range,
          Messages.range(range, RangeOptions.DEFAULT.withoutCount()).build(),
          /* respectsLocks= */ true));
    }

    @Override
    public void fill(Request.Builder request) {
      request.setGet(body);
    }

    @Override
    public Response.BodyCase responseType() {
      return Response.BodyCase.GET;
    }

    @Override
    public Optional<KeyValue> result(Response response) {
      return response.getGet().hasKv()
          ? Optional.of(KeyValue.of(response.getGet().getKv()))
          : Optional.empty();
    }
  }

  /** Reads a key as a range. Once that has a revision, later locks do not block it. */
  record SnapshotGet(RangePart read) implements OfSpan<Optional<KeyValue>> {
    @Override
    public KeyRange span() {
      return read.span();
    }

    @Override
    public MessageLite body() {
      return read.body();
    }

    @Override
    public RequestKind kind() {
      return RequestKind.GET;
    }

    @Override
    public LockWait.Kind lockWait() {
      return read.lockWait();
    }

    @Override
    public SnapshotGet at(long revision) {
      return new SnapshotGet(read.at(revision));
    }

    /** Starts again if garbage collection has passed the revision. */
    @Override
    public Optional<RegionOperation<Optional<KeyValue>>> redirect(
        Refusal refusal, boolean outcomeUnknown) {
      return refusal.getCode() == RefusalCode.COMPACTED
          ? Optional.of(Get.of(key()))
          : Optional.empty();
    }

    @Override
    public void fill(Request.Builder request) {
      read.fill(request);
    }

    @Override
    public Response.BodyCase responseType() {
      return read.responseType();
    }

    @Override
    public Optional<KeyValue> result(Response response) {
      return read.result(response).kvs().stream().findFirst();
    }
  }

  /** Puts one key. */
  record Put(Bytes key, PutRequest body) implements OfMessage<PutResult> {
    @Override
    public RequestKind kind() {
      return RequestKind.PUT;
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
    public Response.BodyCase responseType() {
      return Response.BodyCase.PUT;
    }

    @Override
    public PutResult result(Response response) {
      return Messages.result(response.getRevision(), response.getPut());
    }
  }

  /** Changes the number at one key. */
  record Update(Bytes key, UpdateRequest body) implements OfMessage<NumberResult> {
    @Override
    public RequestKind kind() {
      return RequestKind.UPDATE;
    }

    @Override
    public boolean writes() {
      return true;
    }

    @Override
    public void fill(Request.Builder request) {
      request.setUpdate(body);
    }

    @Override
    public Response.BodyCase responseType() {
      return Response.BodyCase.UPDATE;
    }

    @Override
    public NumberResult result(Response response) {
      return new NumberResult(response.getRevision(), response.getUpdate().getValue());
    }
  }

  /**
   * Puts a sequential key.
   *
   * @param key least key that any attempt may have written
   */
  record Append(Bytes key, AppendRequest body) implements OfMessage<AppendResult> {
    public static Append from(Bytes key, AppendRequest.Builder body) {
      return new Append(key, body.setFrom(key.toByteString()).build());
    }

    @Override
    public RequestKind kind() {
      return RequestKind.APPEND;
    }

    @Override
    public boolean writes() {
      return true;
    }

    /**
     * After an unknown outcome no region is skipped, since any of them may have the key of the
     * earlier attempt.
     */
    @Override
    public Optional<RegionOperation<AppendResult>> redirect(
        Refusal refusal, boolean outcomeUnknown) {
      if (refusal.getCode() != RefusalCode.SEQUENCE_MOVED) {
        return Optional.empty();
      }
      WriteConflict moved = refusal.getConflict();
      return Optional.of(from(
          outcomeUnknown ? Bytes.of(moved.getKey()) : keyAt(moved.getRevision()),
          body.toBuilder()));
    }

    private Bytes keyAt(long revision) {
      return SequentialKeys.of(Bytes.of(body.getPrefix()), revision);
    }

    @Override
    public void fill(Request.Builder request) {
      request.setAppend(body);
    }

    @Override
    public Response.BodyCase responseType() {
      return Response.BodyCase.APPEND;
    }

    @Override
    public AppendResult result(Response response) {
      return new AppendResult(response.getRevision(), keyAt(response.getRevision()));
    }
  }

  /** Deletes keys of one region. */
  record Delete(KeyRange span, DeleteRangeRequest body, long maxResultBytes)
      implements OfSpan<DeleteResult> {
    @Override
    public RequestKind kind() {
      return RequestKind.DELETE_RANGE;
    }

    @Override
    public boolean writes() {
      return true;
    }

    @Override
    public void fill(Request.Builder request) {
      request.setDeleteRange(body).setMaxResultBytes(maxResultBytes);
    }

    @Override
    public Response.BodyCase responseType() {
      return Response.BodyCase.DELETE_RANGE;
    }

    @Override
    public DeleteResult result(Response response) {
      return Messages.result(response.getRevision(), response.getDeleteRange());
    }
  }

  /**
   * Reads the part of a range that is in one region.
   *
   * @param respectsLocks whether to resolve or wait for locks; otherwise the read fails on them
   */
  record RangePart(KeyRange span, RangeRequest body, boolean respectsLocks)
      implements OfSpan<RangeResult> {
    @Override
    public boolean anyReplica() {
      return body.getSerializable();
    }

    @Override
    public RequestKind kind() {
      return RequestKind.RANGE;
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
              respectsLocks);
    }

    @Override
    public void fill(Request.Builder request) {
      request.setRange(body);
    }

    @Override
    public Response.BodyCase responseType() {
      return Response.BodyCase.RANGE;
    }

    @Override
    public RangeResult result(Response response) {
      long revision = body.getRevision() > 0 ? body.getRevision() : response.getRevision();
      return Messages.result(revision, response.getRange());
    }
  }

  /** Restores keys from a backup in one region. Idempotent. */
  record Restore(KeyRange span, RestoreRequest body) implements OfSpan<Boolean> {
    @Override
    public RequestKind kind() {
      return RequestKind.RESTORE;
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
    public Response.BodyCase responseType() {
      return Response.BodyCase.RESTORE;
    }

    @Override
    public Boolean result(Response response) {
      return true;
    }
  }

  /** Commits a transaction in one region. The span covers all its keys. */
  record Commit(
      KeyRange span, boolean writes, TxnRequest body, long maxResultBytes, boolean respectsLocks)
      implements OfSpan<TxnResult> {
    /** Creates the operation with the smallest range that contains all keys of the transaction. */
    public static Commit of(Txn txn, long maxResultBytes) {
      Bytes[] bounds = new Bytes[2];
      TxnOp.txn(txn).ranges(range -> {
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
      TxnRequest body = Messages.txn(txn);
      return new Commit(span, txn.writes(), body, maxResultBytes, /* respectsLocks= */ true);
    }

    /** Returns the same operation, which fails on locks. */
    public Commit withoutWaiting() {
      return new Commit(span, writes, body, maxResultBytes, /* respectsLocks= */ false);
    }

    @Override
    public RequestKind kind() {
      return RequestKind.TXN;
    }

    @Override
    public void fill(Request.Builder request) {
      request.setTxn(body).setMaxResultBytes(maxResultBytes);
    }

    @Override
    public Response.BodyCase responseType() {
      return Response.BodyCase.TXN;
    }

    @Override
    public TxnResult result(Response response) {
      return Messages.withReadRevisions(
          body, Messages.result(response.getRevision(), response.getTxn()));
    }
  }
}
