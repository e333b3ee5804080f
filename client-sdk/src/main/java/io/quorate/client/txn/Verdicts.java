package io.quorate.client.txn;

import io.quorate.client.ClientClosedException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.RefusedException;
import io.quorate.client.UnavailableException;
import io.quorate.client.txn.CommitStep.Conflict;
import io.quorate.client.txn.CommitStep.Done;
import io.quorate.client.txn.CommitStep.NotDone;
import io.quorate.client.txn.CommitStep.Refusal;
import io.quorate.client.txn.CommitStep.Unknown;
import io.quorate.client.txn.CommitStep.Verdict;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Converts the outcome of an attempt to what its caller receives. Stateless. */
final class Verdicts {
  private Verdicts() {}

  /** Returns the commit revision, or fails with the exception for the verdict. */
  static CompletableFuture<Long> revision(
      CommitRequests requests, TransactionId id, Verdict verdict, List<KeyWrite> writes) {
    if (verdict instanceof Done done) {
      return CompletableFuture.completedFuture(done.revision());
    }
    return CompletableFuture.failedFuture(
        verdict instanceof Conflict conflict
            ? new ConflictException(conflict, writes)
            : failure(requests, id, verdict));
  }

  private static RuntimeException failure(
      CommitRequests requests, TransactionId id, Verdict verdict) {
    if (verdict instanceof Refusal refusal) {
      return RefusedException.of(io.quorate.proto.Refusal.newBuilder()
          .setCode(refusal.code())
          .setMessage(refusal.message())
          .build());
    }
    if (verdict instanceof Unknown unknown) {
      return OutcomeUnknownException.of(id, unknown.why());
    }
    String reason = ((NotDone) verdict).why();
    return requests.isClosed()
        ? new ClientClosedException(reason)
        : new UnavailableException(reason);
  }
}
