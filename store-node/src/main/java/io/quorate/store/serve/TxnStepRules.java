package io.quorate.store.serve;

import com.google.protobuf.ByteString;
import io.quorate.auth.TxnSecret;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.AppendRequest;
import io.quorate.proto.CheckTxnRequest;
import io.quorate.proto.CommitRequest;
import io.quorate.proto.ForgetTxnRequest;
import io.quorate.proto.LockWaitRequest;
import io.quorate.proto.PrewriteRequest;
import io.quorate.proto.Request;
import io.quorate.proto.ResolveLocksRequest;
import io.quorate.proto.RollbackRequest;
import io.quorate.proto.TxnHeartbeatRequest;
import io.quorate.proto.TxnMutation;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a user may send a step of a transaction. A step needs the permissions for the
 * keys that it locks, and the secret of the transaction. Its commit needs the permission for the
 * primary key again. A step that only releases locks needs none, so that a user who has lost it can
 * still release them. Pure. Created for one request.
 */
final class TxnStepRules {
  private final UserRights rights;
  private final TxnSecret secret;

  TxnStepRules(UserRights rights, Request request) {
    this.rights = rights;
    this.secret = new TxnSecret(request.getTxnSecret());
  }

  private Optional<String> own(ByteString txnId) {
    return secret.owns(txnId)
        ? Optional.empty()
        : Optional.of(rights.denied(
            "did not start transaction " + Bytes.of(txnId).toHex() + " with this client"));
  }

  private Optional<String> ownIfNamed(ByteString txnId) {
    return txnId.isEmpty() ? Optional.empty() : own(txnId);
  }

  private Optional<String> write(ByteString key) {
    return rights.write(KeyRange.single(Bytes.of(key)), /* reads= */ false);
  }

  Optional<String> prewrite(PrewriteRequest request) {
    return own(request.getTxnId())
        .or(() -> UserRights.all(request.getMutationsList(), this::mutation))
        .or(() -> UserRights.all(request.getReadsList(), read -> rights.read(Wire.range(read))))
        .or(() -> write(request.getPrimary()))
        .or(() -> request.hasAppend() ? append(request.getAppend()) : Optional.empty());
  }

  private Optional<String> append(AppendRequest request) {
    return rights.write(RequestRules.keys(request), /* reads= */ false);
  }

  private Optional<String> mutation(TxnMutation mutation) {
    Bytes key = Bytes.of(mutation.getKey());
    return rights.write(
        mutation.hasDeleteRange()
            ? KeyRange.of(key, Bytes.of(mutation.getDeleteRange().getEnd()))
            : KeyRange.single(key),
        mutation.hasUpdate());
  }

  Optional<String> commit(CommitRequest request) {
    return own(request.getTxnId())
        .or(() -> write(request.getPrimary()))
        .or(() -> request.hasAppend() ? append(request.getAppend()) : Optional.empty());
  }

  /** A rollback leaves a record at its key. */
  Optional<String> rollback(RollbackRequest request) {
    Bytes key = Bytes.of(request.getKey());
    return own(request.getTxnId()).or(() -> rights.readOrWrite(KeyRange.single(key)));
  }

  Optional<String> heartbeat(TxnHeartbeatRequest request) {
    return own(request.getTxnId());
  }

  Optional<String> resolve(ResolveLocksRequest request) {
    return UserRights.all(request.getResolutionsList(), one -> own(one.getTxnId()));
  }

  Optional<String> forget(ForgetTxnRequest request) {
    return UserRights.all(request.getTxnsList(), one -> own(one.getTxnId()));
  }

  /**
   * A user may query a transaction whose lock is on its keys. Without the secret it may also
   * request the outcome at a primary key that it may read and write: the client that started the
   * transaction may have ended, and the key shows the outcome anyway.
   */
  Optional<String> check(CheckTxnRequest request) {
    if (request.hasMet()) {
      return rights.readOrWrite(Wire.range(request.getMet()));
    }
    boolean changes = request.getPushAbove() != 0 || request.getRollBackAbsent();
    return write(request.getPrimary())
        .or(() -> own(request.getTxnId())
            .flatMap(foreign -> changes
                ? Optional.of(foreign)
                : rights.read(KeyRange.single(Bytes.of(request.getPrimary())))));
  }

  Optional<String> await(LockWaitRequest request) {
    LockWaitRequest.Reservation reservation = request.getReservation();
    return ownIfNamed(request.getTxnId())
        .or(() -> ownIfNamed(reservation.getPreviousTxnId()))
        .or(() -> UserRights.all(
            request.hasReservation() ? reservation.getRangesList() : List.of(request.getRange()),
            range -> rights.readOrWrite(Wire.range(range))));
  }
}
