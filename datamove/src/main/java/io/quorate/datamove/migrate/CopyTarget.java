package io.quorate.datamove.migrate;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.CopiedChange;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.migration.MigrationKeys;
import io.quorate.concurrent.Futures;
import io.quorate.datamove.transfer.KeyBatches;
import io.quorate.model.Batcher;
import io.quorate.proto.RefusalCode;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * Writes versions of the source into the new cluster, and makes it assign only later revisions
 * itself. Thread-safe. Blocks until the cluster has confirmed.
 */
final class CopyTarget {

  /** Revisions by which the new cluster is ahead, so that not each batch must raise them. */
  private static final long AHEAD = 1_000;

  private final QuorateClient client;
  private final LeaseCopies leases;

  @GuardedBy("this")
  private long raised;

  CopyTarget(QuorateClient client, LeaseCopies leases) {
    this.client = client;
    this.leases = leases;
  }

  /** Writes changes of the source in their order. May be repeated. */
  void write(List<CopiedChange> changes) {
    Batcher<CopiedChange> requests = KeyBatches.ofRequests(CopiedChange::kv, this::send);
    changes.stream()
        .filter(change -> !change.kv().key().startsWith(MigrationKeys.PREFIX))
        .forEach(requests::add);
    requests.flush();
  }

  private void send(List<CopiedChange> batch) {
    raiseAbove(batch.stream().mapToLong(each -> each.kv().modRevision()).max().orElse(0));
    try {
      client.copyChanges(batch.stream().map(this::withLease).toList()).join();
    } catch (CompletionException e) {
      if (!(Futures.cause(e) instanceof RefusedException refused
          && refused.code() == RefusalCode.LEASE_NOT_FOUND)) {
        throw KeyBatches.explained(e, batch.get(0).kv().key());
      }
      // A lease has ended since it was looked up. The second lookup finds that.
      client.copyChanges(batch.stream().map(this::withLease).toList()).join();
    }
  }

  private CopiedChange withLease(CopiedChange change) {
    return new CopiedChange(change.kv().withLease(leases.of(change.kv().lease())), change.sub());
  }

  /** Makes the new cluster assign only revisions above this one. */
  synchronized void raiseAbove(long revision) {
    if (revision >= raised) {
      client.placement().history().raiseRevision(revision + AHEAD).join();
      raised = revision + AHEAD;
    }
  }
}
