package io.quorate.store.serve;

import io.quorate.model.Wire;
import io.quorate.proto.LockWaitRequest;
import io.quorate.proto.Request;
import io.quorate.proto.TxnRequest;
import java.util.stream.Stream;

/**
 * Limits what the steps of a transaction can do to others, unless they come from an operator.
 * {@link TxnStepRules} decides whether a step may be sent at all. Pure.
 */
final class UntrustedSteps {
  private UntrustedSteps() {}

  /**
   * Returns the request as its region gets it.
   *
   * @param rights of an authenticated user, who may be root of a namespace
   */
  static Request confine(Request request, UserRights rights) {
    return switch (request.getBodyCase()) {
      case PREWRITE ->
        request.toBuilder()
            .setUntrusted(true)
            .setPrewrite(request.getPrewrite().toBuilder()
                .setYielding(!request.getPrewrite().getReadsList().stream()
                    .map(Wire::range)
                    .allMatch(rights::mayWrite)))
            .build();
      case COMMIT, ROLLBACK, CHECK_TXN, RESOLVE_LOCKS ->
        request.toBuilder().setUntrusted(true).build();
      case LOCK_WAIT ->
        request.toBuilder().setLockWait(confine(request.getLockWait(), rights)).build();
      case TXN ->
        mayWriteAllReads(request.getTxn(), rights)
            ? request
            : request.toBuilder().setUntrusted(true).build();
      default -> request;
    };
  }

  private static boolean mayWriteAllReads(TxnRequest txn, UserRights rights) {
    return txn.getComparesList().stream()
            .allMatch(compare -> rights.mayWrite(Wire.range(compare.getRange())))
        && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
            .allMatch(operation -> operation.hasRange()
                ? rights.mayWrite(Wire.range(operation.getRange().getRange()))
                : !operation.hasTxn() || mayWriteAllReads(operation.getTxn(), rights));
  }

  /**
   * Turns and reservations delay writers, so a user gets them only for keys that it may write. They
   * are only hints.
   */
  private static LockWaitRequest confine(LockWaitRequest request, UserRights rights) {
    LockWaitRequest.Builder confined = request.toBuilder();
    if (request.hasReservation()) {
      confined
          .getReservationBuilder()
          .clearRanges()
          .addAllRanges(request.getReservation().getRangesList().stream()
              .filter(range -> rights.mayWrite(Wire.range(range)))
              .toList());
    } else if (!rights.mayWriteWithin(Wire.range(request.getRange()))) {
      confined.clearSince().clearWrites();
    }
    return confined.build();
  }
}
