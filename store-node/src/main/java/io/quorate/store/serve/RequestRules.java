package io.quorate.store.serve;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.SequentialKeys;
import io.quorate.model.Wire;
import io.quorate.proto.AppendRequest;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.Operation;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Request;
import io.quorate.proto.TxnRequest;
import io.quorate.proto.UpdateRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether an authenticated user other than root may send a request to a region. Pure. */
final class RequestRules {
  private final UserRights rights;

  RequestRules(UserRights rights) {
    this.rights = rights;
  }

  /** Returns the message of the refusal; empty if the request is allowed. */
  Optional<String> refusal(Request request) {
    return switch (request.getBodyCase()) {
      case RANGE -> rights.read(Wire.range(request.getRange().getRange()));
      case KEY_TIME_TO_LIVE -> rights.read(key(request.getKeyTimeToLive().getKey()));
      case GET -> rights.read(key(request.getGet().getKey()));
      case PUT -> put(request.getPut());
      case UPDATE -> update(request.getUpdate());
      case APPEND -> rights.write(keys(request.getAppend()), /* reads= */ false);
      case DELETE_RANGE -> delete(request.getDeleteRange());
      case TXN -> txn(request.getTxn());
      // The response shows whether a key exists with the same value.
      case IMPORT_KEYS ->
        UserRights.all(
            request.getImportKeys().getKvsList(),
            kv -> rights.write(key(kv.getKey()), /* reads= */ true));
      case PREWRITE -> steps(request).prewrite(request.getPrewrite());
      case COMMIT -> steps(request).commit(request.getCommit());
      case ROLLBACK -> steps(request).rollback(request.getRollback());
      case CHECK_TXN -> steps(request).check(request.getCheckTxn());
      case TXN_HEARTBEAT -> steps(request).heartbeat(request.getTxnHeartbeat());
      case RESOLVE_LOCKS -> steps(request).resolve(request.getResolveLocks());
      case FORGET_TXN -> steps(request).forget(request.getForgetTxn());
      case LOCK_WAIT -> steps(request).await(request.getLockWait());
      // The keys of the lease are checked separately.
      case LEASE_GRANT,
          LEASE_REVOKE,
          LEASE_KEEP_ALIVE,
          LEASE_TIME_TO_LIVE,
          LEASE_LIST,
          LEASE_KEYS -> Optional.empty();
      case LEASE_REGISTER, LEASE_STRIP ->
        Optional.of(rights.denied("is no process of the cluster"));
      case RESTORE, SCAN_LOCKS, BODY_NOT_SET ->
        Optional.of(rights.denied("does not have the role root"));
    };
  }

  private TxnStepRules steps(Request request) {
    return new TxnStepRules(rights, request);
  }

  private static KeyRange key(ByteString key) {
    return KeyRange.single(Bytes.of(key));
  }

  /** Returns all keys that an append may write. */
  static KeyRange keys(AppendRequest append) {
    return SequentialKeys.after(Bytes.of(append.getPrefix()), 0);
  }

  private Optional<String> put(PutRequest put) {
    return rights.write(key(put.getKey()), put.getPrevious());
  }

  /** The response shows the number, so the caller must also be allowed to read it. */
  private Optional<String> update(UpdateRequest update) {
    return rights.write(key(update.getKey()), /* reads= */ true);
  }

  private Optional<String> delete(DeleteRangeRequest delete) {
    return rights.write(Wire.range(delete.getRange()), delete.getPrevious());
  }

  /** All comparisons and the operations of both branches must be allowed. */
  private Optional<String> txn(TxnRequest txn) {
    return UserRights.all(
            txn.getComparesList(), compare -> rights.read(Wire.range(compare.getRange())))
        .or(() -> UserRights.all(txn.getSuccessList(), this::operation))
        .or(() -> UserRights.all(txn.getFailureList(), this::operation));
  }

  private Optional<String> operation(Operation operation) {
    return switch (operation.getKindCase()) {
      case RANGE -> rights.read(Wire.range(operation.getRange().getRange()));
      case PUT -> put(operation.getPut());
      case UPDATE -> update(operation.getUpdate());
      case DELETE_RANGE -> delete(operation.getDeleteRange());
      case TXN -> txn(operation.getTxn());
      case KIND_NOT_SET -> Optional.empty();
    };
  }

  /** Returns the leases that a request revokes, or to which it attaches a key. */
  static List<Long> changedLeases(Request request) {
    Stream<Long> leases = switch (request.getBodyCase()) {
      case PUT -> Stream.of(request.getPut().getLease());
      case TXN -> leases(request.getTxn());
      case PREWRITE ->
        request.getPrewrite().getMutationsList().stream()
            .map(mutation -> mutation.getPut().getLease());
      case LEASE_REVOKE -> Stream.of(request.getLeaseRevoke().getId());
      // Only root and the stores may send these.
      case RESTORE, LEASE_REGISTER, LEASE_STRIP -> Stream.empty();
      case GET,
          RANGE,
          KEY_TIME_TO_LIVE,
          UPDATE,
          APPEND,
          DELETE_RANGE,
          IMPORT_KEYS,
          LEASE_GRANT,
          LEASE_KEEP_ALIVE,
          LEASE_TIME_TO_LIVE,
          LEASE_LIST,
          LEASE_KEYS,
          COMMIT,
          ROLLBACK,
          CHECK_TXN,
          TXN_HEARTBEAT,
          RESOLVE_LOCKS,
          FORGET_TXN,
          SCAN_LOCKS,
          LOCK_WAIT,
          BODY_NOT_SET -> Stream.empty();
    };
    return leases.filter(lease -> lease != 0).distinct().toList();
  }

  private static Stream<Long> leases(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .flatMap(op -> op.hasTxn() ? leases(op.getTxn()) : Stream.of(op.getPut().getLease()));
  }
}
