package io.quorate.datamove.transfer;

import io.quorate.api.Internal;
import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.backup.BackupException;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.OracleState;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * The history of a namespace that is to receive old versions. A region refuses those up to its GC
 * safe point, and those of a key that it has deleted later. Not thread-safe. Blocks.
 *
 * @hidden
 */
@Internal
public final class TargetHistory {
  /** No key has this revision. */
  public static final long FIRST_REVISION = 1;

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(100);

  /** A store that is silent for longer leads no region. */
  private static final long SILENCE_MILLIS = 10_000;

  private static final long DELETED_BYTES_MAX = 16 << 20;

  private final QuorateClient client;

  /** @param client is served also while the namespace is closed */
  public TargetHistory(QuorateClient client) {
    this.client = client;
  }

  /**
   * Waits until the stores know of a barrier below the compacted revision. Otherwise the first
   * write to a region would let its GC safe point pass the barrier.
   */
  public void awaitBarrier(long revision) {
    if (client.placement().history().show().join().getCompacted() > revision) {
      // The response to the first heartbeat brings the barrier, and the second reports its effect.
      awaitHeartbeats(Long.MAX_VALUE);
      awaitHeartbeats(revision);
    }
  }

  /**
   * Waits until each running store has reported, since the call, no collection above a revision.
   */
  private void awaitHeartbeats(long revision) {
    long startNanos = System.nanoTime();
    while (true) {
      long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
      if (client.placement().listStores().join().stream()
          .filter(store -> store.hasStats() && store.getSilenceMs() < SILENCE_MILLIS)
          .allMatch(store -> store.getSilenceMs() < waitedMillis
              && store.getStats().getHistory().getSettled() <= revision)) {
        return;
      }
      if (waitedMillis > TIMEOUT.toMillis() || Thread.currentThread().isInterrupted()) {
        throw new BackupException(
            "the stores have not stopped their garbage collection: check 'quorate status', and run the command again");
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /** Returns whether garbage collection has not passed a revision in any region. */
  public boolean isKept(long revision) {
    RangeOptions then = RangeOptions.DEFAULT
        .at(Math.min(revision, client.snapshot().join().revision()))
        .withBelowCompacted()
        .withKeysOnly();
    try {
      for (Located region : client.placement().listRegions().join()) {
        Bytes start = region.region().range().start();
        client
            .range(KeyRange.single(start.isEmpty() ? start.next() : start), then)
            .join();
      }
      return true;
    } catch (CompletionException e) {
      if (e.getCause() instanceof RefusedException refused
          && refused.code() == RefusalCode.COMPACTED) {
        return false;
      }
      throw e;
    }
  }

  /** Returns the keys that were deleted since the last compaction, each with its last deletion. */
  public Map<Bytes, Long> deletions() {
    return deletions(client, KeyRange.ALL, FIRST_REVISION);
  }

  /** Same, for a range and from a revision on. */
  public static Map<Bytes, Long> deletions(KvClient client, KeyRange range, long from) {
    OracleState now = client.base().placement().oracle().current().join();
    Deletions found = new Deletions(now.revision());
    WatchOptions options = WatchOptions.DEFAULT
        .from(Math.max(from, now.compacted()))
        .withoutPuts()
        .withFragments()
        .withProgressEvery(POLL);
    Watch watch = client.watch(range, options, found);
    try {
      return found.result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackupException("interrupted", e);
    } catch (TimeoutException e) {
      throw new BackupException(
          "the history of the cluster was not read in time: check 'quorate status', and run the command again",
          e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof BackupException known
          ? known
          : new CompletionException(e.getCause());
    } finally {
      watch.close();
    }
  }

  private static final class Deletions implements WatchListener {
    private final CompletableFuture<Map<Bytes, Long>> result = new CompletableFuture<>();
    private final Map<Bytes, Long> deleted = new HashMap<>();
    private final long upTo;
    private long bytes;

    Deletions(long upTo) {
      this.upTo = upTo;
    }

    @Override
    public void onUpdate(WatchUpdate update) {
      if (result.isDone()) {
        return;
      }
      for (WatchEvent event : update.events()) {
        if (deleted.put(event.key(), event.revision()) == null) {
          bytes += KeyBatches.bytes(event.kv());
        }
      }
      if (bytes > DELETED_BYTES_MAX) {
        onEnd(new BackupException(
            "the cluster has deleted many keys, and is not new: use a new cluster or namespace"));
      } else if (update.revision() >= upTo) {
        result.complete(deleted);
      }
    }

    @Override
    public void onEnd(Throwable cause) {
      result.completeExceptionally(cause);
    }
  }
}
