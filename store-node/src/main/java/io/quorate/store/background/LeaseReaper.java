package io.quorate.store.background;

import io.quorate.client.lease.LeasePeers;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.model.Borders;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.KeyMapping;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.serve.RegionHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.LoggerFactory;

/**
 * Executes the revocation of leases whose owner regions a store leads. It deletes their keys in all
 * regions that may have some, then the owner region deletes the lease. A new leader of the owner
 * region starts again while the former one may still be at work. So every step is idempotent, and
 * names the grant. Confined to one thread.
 */
public final class LeaseReaper {
  /** Maximum number of concurrent revocations, which the namespaces share. */
  private static final int MAX_RUNNING = 256;
  /** Delay before a revocation is retried that failed or is still recorded. */
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** What the reaper needs of its store. */
  public interface Store {
    /** Returns the regions that may have revocations. */
    Collection<RegionHost> leaders();

    boolean isDropped(int namespace);

    LeasePeers peers(int namespace);

    /** Returns the monotonic time in nanoseconds. */
    long now();

    /** Requests another {@link #scan} soon. */
    void wake();
  }

  /** Unique identity of a lease, since an id can be granted again. */
  private record Grant(long id, long revision) {}

  private final RepeatedFailureLog failures = new RepeatedFailureLog(
      "deleting the keys of a lease is incomplete, retrying",
      LoggerFactory.getLogger(LeaseReaper.class)::info);

  private final Store store;
  private final Executor thread;
  private final Duration timeout;
  private final CleanupQueue<Grant> queue = new CleanupQueue<>(MAX_RUNNING, PAUSE);

  /** @param timeout of one request to a region */
  public LeaseReaper(Store store, Executor thread, Duration timeout) {
    this.timeout = timeout;
    this.store = store;
    this.thread = thread;
  }

  /** Starts the revocations that are due. Blocks on disk I/O. */
  public void scan() {
    Map<Grant, RegionHost> owners = new HashMap<>();
    List<CleanupQueue.Job<Grant>> pending = new ArrayList<>();
    for (RegionHost region : store.leaders()) {
      int namespace = NamespaceKeys.of(region.descriptor().range());
      for (LeaseRecord lease : region.revoking()) {
        Grant grant = new Grant(lease.id(), lease.grantRevision());
        owners.put(grant, region);
        pending.add(new CleanupQueue.Job<>(grant, namespace, () -> neededRanges(region, grant)));
      }
    }
    for (Grant grant : queue.due(pending, store.now())) {
      begin(Objects.requireNonNull(owners.get(grant)), grant);
    }
  }

  private static List<KeyRange> neededRanges(RegionHost owner, Grant grant) {
    try {
      return ranges(owner, grant);
    } catch (IllegalStateException e) {
      // The revocation reads them again, and reports the failure.
      return List.of();
    }
  }

  private static List<KeyRange> ranges(RegionHost owner, Grant grant) {
    return owner
        .storedLease(grant.id())
        .filter(record -> record.grantRevision() == grant.revision())
        .orElseThrow(() -> new IllegalStateException("the lease has left this replica"))
        .ranges()
        .ranges()
        .stream()
        .map(Borders::widen)
        .toList();
  }

  private void begin(RegionHost owner, Grant grant) {
    KeyMapping keys = KeyMapping.of(owner.descriptor().range());
    // An exception must free the slot, too.
    Futures.onComplete(
        CompletableFuture.allOf().thenCompose(now -> deleteKeys(owner, keys, grant)),
        (deleted, failure) -> thread.execute(() -> {
          Optional<Bytes> failedAt = Optional.empty();
          if (failure == null) {
            owner.finishRevoke(grant.id(), grant.revision());
          } else {
            Throwable cause = Futures.cause(failure);
            failures.failed(
                "lease=" + Long.toHexString(grant.id()) + " cause=" + cause.getMessage());
            failedAt = Optional.of(NamespaceKeys.prefix(keys.namespace())
                .concat(cause instanceof LeasePeers.StepException step ? step.at() : Bytes.EMPTY));
          }
          if (queue.onEnded(grant, failedAt, store.now())) {
            store.wake();
          }
        }));
  }

  private CompletableFuture<Long> deleteKeys(RegionHost owner, KeyMapping keys, Grant grant) {
    if (store.isDropped(keys.namespace())) {
      // All its keys are deleted anyway, and some of its regions may be gone.
      return CompletableFuture.completedFuture(0L);
    }
    List<KeyRange> ranges = ranges(owner, grant).stream().map(keys::visible).toList();
    LeasePeers peers = store.peers(keys.namespace());
    return peers.revoke(grant.id(), grant.revision(), ranges, timeout);
  }
}
