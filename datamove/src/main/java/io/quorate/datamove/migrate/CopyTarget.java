package io.quorate.datamove.migrate;

import io.quorate.client.CopiedChange;
import io.quorate.client.KeyValue;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.UnavailableException;
import io.quorate.client.migration.MigrationKeys;
import io.quorate.concurrent.Futures;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Writes versions of the source into the new cluster, and makes it assign only later revisions itself. Thread-safe.
 * Blocks until the cluster has confirmed.
 */
final class CopyTarget {
  private static final int BATCH_KEYS = 1_000;
  private static final int BATCH_BYTES = 512 << 10;
  private static final long RETRY_MILLIS = 200;
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  /** Revisions by which the new cluster is ahead, so that not each batch must raise them. */
  private static final long AHEAD = 1_000;

  private final QuorateClient client;
  private final LeaseCopies leases;
  private long raised;

  CopyTarget(QuorateClient client, LeaseCopies leases) {
    this.client = client;
    this.leases = leases;
  }

  /** Writes changes of the source in their order. May be repeated. */
  void write(List<CopiedChange> changes) {
    List<CopiedChange> batch = new ArrayList<>();
    long bytes = 0;
    for (CopiedChange change : changes) {
      KeyValue kv = change.kv();
      if (!kv.key().startsWith(MigrationKeys.PREFIX)) {
        long size = kv.key().length() + kv.value().length() + 64L;
        if (batch.size() >= BATCH_KEYS || (bytes + size > BATCH_BYTES && !batch.isEmpty())) {
          send(batch);
          batch = new ArrayList<>();
          bytes = 0;
        }
        batch.add(change);
        bytes += size;
      }
    }
    send(batch);
  }

  private void send(List<CopiedChange> batch) {
    if (batch.isEmpty()) {
      return;
    }
    raiseAbove(batch.stream().mapToLong(each -> each.kv().modRevision()).max().orElse(0));
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        client.copyChanges(batch.stream().map(this::withLease).toList()).join();
        return;
      } catch (CompletionException e) {
        if (!canRetry(Futures.cause(e)) || System.nanoTime() - deadlineNanos > 0) {
          throw e;
        }
        pause();
      }
    }
  }

  private CopiedChange withLease(CopiedChange change) {
    return new CopiedChange(change.kv().withLease(leases.of(change.kv().lease())), change.sub());
  }

  /** A lease can end between the question for it and the write. */
  private static boolean canRetry(Throwable failure) {
    return failure instanceof UnavailableException
        || failure instanceof OutcomeUnknownException
        || (failure instanceof RefusedException refused
            && refused.code() == RefusalCode.LEASE_NOT_FOUND);
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CompletionException(e);
    }
  }

  /** Makes the new cluster assign only revisions above this one. */
  synchronized void raiseAbove(long revision) {
    if (revision >= raised) {
      client.placement().history().raiseRevision(revision + AHEAD).join();
      raised = revision + AHEAD;
    }
  }
}
