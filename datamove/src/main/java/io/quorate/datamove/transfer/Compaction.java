package io.quorate.datamove.transfer;

import io.quorate.api.Internal;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import java.util.concurrent.CompletionException;

/**
 * Hides the history that a copy does not have. Stateless. Blocks.
 *
 * @hidden
 */
@Internal
public final class Compaction {
  private Compaction() {}

  /** Compacts a cluster at a revision, unless it is compacted there or later. */
  public static void upTo(QuorateClient client, long revision) {
    try {
      client.compact(revision).join();
    } catch (CompletionException e) {
      boolean done =
          e.getCause() instanceof RefusedException refused && refused.compacted() >= revision;
      if (!done) {
        throw e;
      }
    }
  }
}
