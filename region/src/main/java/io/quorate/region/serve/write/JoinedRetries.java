package io.quorate.region.serve.write;

import io.quorate.model.RegionError;
import io.quorate.region.command.Command;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Result;
import io.quorate.region.command.txn.CommitWithAppend;
import io.quorate.region.command.txn.LastAgentCommit;
import io.quorate.region.command.txn.OnePhaseCommit;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.command.txn.PrimaryTxnCommand;
import io.quorate.region.serve.call.Call;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The retries that wait for an earlier attempt in one proposed entry, instead of entering the log
 * again. Each attempt has at most one. Owned by the region's mailbox.
 */
final class JoinedRetries {
  /** By the position of the earlier attempt in the entry. */
  private final Map<Integer, Call> retries = new TreeMap<>();

  /**
   * Returns whether the call may be a retry that can use the outcome of another attempt. The steps
   * of a two-phase commit have no idempotency key, since they name their transaction.
   */
  static boolean mayJoin(Call call) {
    return call.idempotencyKey().repeated() || isCommitStep(call.command());
  }

  private static boolean isCommitStep(Command command) {
    return command instanceof Prewrite
        || command instanceof PrimaryTxnCommand.Commit
        || command instanceof CommitWithAppend;
  }

  /**
   * Returns whether the outcome holds for all attempts of the write. That needs locks, a decision,
   * or versions with its idempotency key. A first attempt that changed nothing leaves no record, so
   * an attempt that is still on its way could end differently.
   */
  static boolean isFinal(Command command, Outcome outcome) {
    if (!(outcome instanceof Outcome.Done done)) {
      return false;
    }
    return command instanceof OnePhaseCommit commit
        ? commit.what().writes().stream().anyMatch(write -> !write.intent().delete())
        : command instanceof LastAgentCommit || isCommitStep(command) || changedKeys(done.result());
  }

  private static boolean changedKeys(Result result) {
    return result instanceof Result.PutDone
        || result instanceof Result.Updated
        || result instanceof Result.Appended
        || (result instanceof Result.Deleted deleted && deleted.deleted() > 0)
        || (result instanceof Result.TxnDone txn
            && txn.results().stream().anyMatch(JoinedRetries::changedKeys));
  }

  /** Adds the retry if one of the proposed calls is an attempt of it. Returns whether it did. */
  boolean join(Call retry, List<Call> proposed) {
    for (int i = 0; i < proposed.size(); i++) {
      if (isSameWrite(retry, proposed.get(i))) {
        Call earlier = retries.put(i, retry);
        if (earlier != null) {
          earlier.fail(new RegionError.Indeterminate("the write was sent again"));
        }
        return true;
      }
    }
    return false;
  }

  /** Clients choose their keys, so only the command proves that the caller may see the result. */
  private static boolean isSameWrite(Call left, Call right) {
    return left.idempotencyKey().sequence() == right.idempotencyKey().sequence()
        && left.idempotencyKey().client() == right.idempotencyKey().client()
        && left.command().equals(right.command());
  }

  /** Passes each retry with the position of its earlier attempt. */
  void forEach(BiConsumer<Integer, Call> action) {
    retries.forEach(action);
  }

  /** Like {@link #forEach}, and removes the retries. */
  void drain(BiConsumer<Integer, Call> action) {
    retries.forEach(action);
    retries.clear();
  }
}
