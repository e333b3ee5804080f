package io.quorate.region.serve.write;

import io.quorate.model.RegionError;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.Result;
import io.quorate.region.command.Txn;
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

  /** Returns whether the call is a retry that can use the outcome of another attempt. */
  static boolean mayJoin(Call call) {
    Command command = call.command();
    return call.idempotencyKey().repeated()
        && call.outcomeHandler() == null
        && (command instanceof Put || command instanceof DeleteRange || command instanceof Txn);
  }

  /**
   * Returns whether the outcome holds for all attempts of the write. That needs versions with its
   * idempotency key. A first attempt that changed nothing leaves no record, so an attempt that is
   * still on its way could end differently.
   */
  static boolean isFinal(Outcome outcome) {
    return outcome instanceof Outcome.Done done && changedKeys(done.result());
  }

  private static boolean changedKeys(Result result) {
    return result instanceof Result.PutDone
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
