package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.UnavailableException;
import io.quorate.client.backup.BackupException;
import io.quorate.client.backup.BackupRecords;
import io.quorate.client.lease.LeaseClient;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.client.watch.WatchEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Finds the times to live of the leases that changes name, once for each lease. Not thread-safe.
 */
final class LeaseTimes {
  /** Number of remembered leases. The time of a forgotten lease is recorded again. */
  private static final int REMEMBERED = 100_000;

  /** Changes must be archived soon, even if their cluster is lost. */
  private static final long WAIT_NANOS = Duration.ofSeconds(1).toNanos();

  private final LeaseClient leases;
  private final Map<Long, CompletableFuture<LeaseStatus>> pending = new LinkedHashMap<>();
  private final Map<Long, Boolean> recorded = new LinkedHashMap<>(16, 0.75f, true) {
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<Long, Boolean> eldest) {
      return size() > REMEMBERED;
    }
  };

  LeaseTimes(LeaseClient leases) {
    this.leases = leases;
  }

  /**
   * Returns a record for each lease that was not named before. While the cluster is unavailable,
   * the record follows with later changes.
   */
  List<KeyValue> of(List<WatchEvent> changes) throws InterruptedException {
    long deadline = System.nanoTime();
    for (WatchEvent event : changes) {
      long lease = event.kv().lease();
      if (lease != 0 && recorded.put(lease, true) == null) {
        pending.put(lease, leases.timeToLive(lease, false));
        deadline = System.nanoTime() + WAIT_NANOS;
      }
    }
    List<KeyValue> records = new ArrayList<>(pending.size());
    Iterator<Map.Entry<Long, CompletableFuture<LeaseStatus>>> requests =
        pending.entrySet().iterator();
    while (requests.hasNext()) {
      Map.Entry<Long, CompletableFuture<LeaseStatus>> request = requests.next();
      try {
        LeaseStatus status =
            request.getValue().get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
        records.add(
            BackupRecords.lease(status.id(), status.exists() ? status.grantedTtlSeconds() : 0));
        requests.remove();
      } catch (TimeoutException e) {
        // Its response is used with later changes.
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof UnavailableException)) {
          throw new BackupException("cannot read a lease: " + e.getCause(), e);
        }
        request.setValue(leases.timeToLive(request.getKey(), false));
      }
    }
    return records;
  }
}
