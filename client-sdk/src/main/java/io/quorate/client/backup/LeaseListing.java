package io.quorate.client.backup;

import io.quorate.api.Internal;
import io.quorate.client.lease.LeaseClient;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the leases of a cluster for a backup or snapshot. Stateless. Never blocks.
 *
 * @hidden
 */
@Internal
public final class LeaseListing {
  private static final int AT_ONCE = 256;

  private LeaseListing() {}

  /**
   * Returns the granted time to live in seconds of each existing lease that was granted up to a
   * revision, by id.
   */
  public static CompletableFuture<Map<Long, Long>> read(LeaseClient leases, long revision) {
    Map<Long, Long> found = Collections.synchronizedMap(new TreeMap<>(Long::compareUnsigned));
    return leases.list().thenCompose(ids -> {
      CompletableFuture<Void> done = CompletableFuture.allOf();
      for (int from = 0; from < ids.size(); from += AT_ONCE) {
        List<Long> part = ids.subList(from, Math.min(ids.size(), from + AT_ONCE));
        done = done.thenCompose(earlier -> read(leases, part, revision, found));
      }
      return done.thenApply(all -> found);
    });
  }

  private static CompletableFuture<Void> read(
      LeaseClient leases, List<Long> ids, long revision, Map<Long, Long> into) {
    return CompletableFuture.allOf(ids.stream()
        .map(id -> leases.timeToLive(id, false).thenAccept(lease -> {
          if (lease.exists() && lease.grantRevision() <= revision) {
            into.put(id, lease.grantedTtlSeconds());
          }
        }))
        .toArray(CompletableFuture<?>[]::new));
  }
}
