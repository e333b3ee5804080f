package io.quorate.store.serve;

import io.quorate.auth.AuthError;
import io.quorate.auth.CallerAccess;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.SequentialKeys;
import io.quorate.model.Wire;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.Operation;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Request;
import io.quorate.proto.TxnRequest;
import io.quorate.proto.UpdateRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether a caller may send a request to a region. Requests not listed here are for root. Pure. */
final class RequestRules {
  private final CallerAccess access;

  RequestRules(PermissionChecker permissionChecker, Principal principal) {
    this.access = new CallerAccess(permissionChecker, principal);
  }

  Optional<AuthError> refusal(Request request) {
    return switch (request.getBodyCase()) {
      case RANGE -> access.read(Wire.range(request.getRange().getRange()));
      case GET -> access.read(KeyRange.single(Bytes.of(request.getGet().getKey())));
      case PUT -> put(request.getPut());
      case UPDATE -> update(request.getUpdate());
      case APPEND ->
        access.write(
            SequentialKeys.after(Bytes.of(request.getAppend().getPrefix()), 0), /* reads= */ false);
      case DELETE_RANGE -> delete(request.getDeleteRange());
      case TXN -> txn(request.getTxn());
      // The keys of the lease are checked separately.
      case LEASE_GRANT,
          LEASE_REVOKE,
          LEASE_KEEP_ALIVE,
          LEASE_TIME_TO_LIVE,
          LEASE_LIST,
          LEASE_KEYS -> access.call();
      case LEASE_REGISTER, LEASE_STRIP -> access.callAsMember();
      default -> access.administer();
    };
  }

  private Optional<AuthError> put(PutRequest put) {
    return access.write(KeyRange.single(Bytes.of(put.getKey())), put.getPrevious());
  }

  /** The response shows the number, so the caller must also be allowed to read it. */
  private Optional<AuthError> update(UpdateRequest update) {
    return access.write(KeyRange.single(Bytes.of(update.getKey())), /* reads= */ true);
  }

  private Optional<AuthError> delete(DeleteRangeRequest delete) {
    return access.write(Wire.range(delete.getRange()), delete.getPrevious());
  }

  private Optional<AuthError> txn(TxnRequest txn) {
    return access.transact(
        txn.getComparesList(),
        compare -> access.read(Wire.range(compare.getRange())),
        txn.getSuccessList(),
        txn.getFailureList(),
        this::operation);
  }

  private Optional<AuthError> operation(Operation operation) {
    return switch (operation.getKindCase()) {
      case RANGE -> access.read(Wire.range(operation.getRange().getRange()));
      case PUT -> put(operation.getPut());
      case UPDATE -> update(operation.getUpdate());
      case DELETE_RANGE -> delete(operation.getDeleteRange());
      case TXN -> txn(operation.getTxn());
      case KIND_NOT_SET -> Optional.empty();
    };
  }

  /** Returns the error if the caller may not list these keys of a lease; otherwise an empty value. */
  Optional<AuthError> refusalToShow(List<Bytes> keys) {
    return access.readAll(keys);
  }

  /** Returns the leases that a request revokes, or to which it attaches a key. */
  static List<Long> changedLeases(Request request) {
    Stream<Long> leases = switch (request.getBodyCase()) {
      case PUT -> Stream.of(request.getPut().getLease());
      case TXN -> leases(request.getTxn());
      case LEASE_REVOKE -> Stream.of(request.getLeaseRevoke().getId());
      default -> Stream.empty();
    };
    return leases.filter(lease -> lease != 0).toList();
  }

  private static Stream<Long> leases(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .flatMap(op -> op.hasTxn() ? leases(op.getTxn()) : Stream.of(op.getPut().getLease()));
  }
}
