package io.quorate.client.call;

import io.quorate.model.Bytes;
import io.quorate.proto.Refusal;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Resolves the locks of transactions for which a region has refused a request, or waits for them.
 * Thread-safe.
 */
public interface LockConflicts {
  /**
   * Returns a future that completes when the write may be sent again.
   *
   * @param tries number of earlier conflicts of the request
   */
  CompletableFuture<Void> unblockWrite(Refusal refusal, int tries, long deadlineNanos);

  /**
   * Returns a future that completes when the read may be sent again, with the transactions whose
   * locks it may ignore.
   *
   * @param revision revision of the read; 0: the newest version of a key
   * @param tries number of earlier conflicts of the request
   */
  CompletableFuture<List<Bytes>> unblockRead(
      Refusal refusal, long revision, int tries, long deadlineNanos);
}
