package io.quorate.datamove.backup;

import io.quorate.api.Internal;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.backup.BackupException;
import io.quorate.client.lease.LeaseClient;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.concurrent.Futures;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Grants leases that existed in another cluster. They are held until their keys are copied and
 * their owners can reach this cluster, even if the copying process dies meanwhile. Stateless.
 *
 * @hidden
 */
@Internal
public final class LeaseGrants {
  /** Added to the time to live. An interrupted copy can be continued for a day. */
  private static final Duration HOLD = Duration.ofHours(25);

  /** Instead of {@link #HOLD} in a namespace that stays closed until an operator acts. */
  private static final Duration HOLD_WHILE_CLOSED = Duration.ofDays(3_650);

  private static final Duration HELD_MARGIN = Duration.ofHours(1);

  private static final long MAX_SECONDS = 9_000_000_000L;

  private static final int AT_ONCE = 256;
  private static final int TRIES = 5;

  private LeaseGrants() {}

  /**
   * Grants a lease with its original id and holds it. Succeeds if it already exists, from an
   * earlier attempt or a grant whose response was lost.
   */
  public static CompletableFuture<Void> hold(QuorateClient client, long id, long ttlSeconds) {
    return hold(client, id, ttlSeconds, HOLD, TRIES);
  }

  /** Same, for a restore that can be continued at any time. */
  static CompletableFuture<Void> holdWhileClosed(QuorateClient client, long id, long ttlSeconds) {
    return hold(client, id, ttlSeconds, HOLD_WHILE_CLOSED, TRIES);
  }

  /** Lets all held leases expire after their time to live. */
  static void releaseAll(QuorateClient client) {
    LeaseClient leases = client.leases();
    forEach(
        leases.list().join(),
        id -> leases
            .timeToLive(id, false)
            .thenCompose(lease -> isHeld(lease)
                ? leases.release(id, Duration.ofSeconds(lease.grantedTtlSeconds()))
                : CompletableFuture.completedFuture(null)));
  }

  private static CompletableFuture<Void> hold(
      QuorateClient client, long id, long ttlSeconds, Duration extra, int tries) {
    return client
        .leases()
        .grant(ttlSeconds, id)
        .handle((granted, failure) -> failure)
        .thenCompose(failure -> failure == null || mayExist(Futures.cause(failure))
            ? client.leases().hold(id, holdTime(ttlSeconds, extra))
            : CompletableFuture.failedFuture(Futures.cause(failure)))
        .thenCompose(exists -> {
          if (exists) {
            return CompletableFuture.allOf();
          }
          // It was not granted, or has expired since.
          return tries > 1
              ? hold(client, id, ttlSeconds, extra, tries - 1)
              : CompletableFuture.failedFuture(
                  new BackupException("lease " + id + " expires before it can be held; retry"));
        });
  }

  /**
   * Returns whether a lease is held. An owner's lease never has that much more time than it was
   * granted.
   */
  public static boolean isHeld(LeaseStatus lease) {
    return lease.ttlSeconds() > lease.grantedTtlSeconds() + HELD_MARGIN.toSeconds();
  }

  private static Duration holdTime(long ttlSeconds, Duration extra) {
    return Duration.ofSeconds(Math.min(MAX_SECONDS, ttlSeconds + extra.toSeconds()));
  }

  private static boolean mayExist(Throwable failure) {
    return (failure instanceof RefusedException refused
            && refused.code() == RefusalCode.LEASE_EXISTS)
        || failure instanceof OutcomeUnknownException;
  }

  /**
   * Runs a request for each lease, a limited number of them at the same time, and waits for all.
   */
  public static <L> void forEach(
      Collection<L> leases, Function<L, ? extends CompletableFuture<?>> request) {
    List<CompletableFuture<?>> running = new ArrayList<>();
    for (L lease : leases) {
      running.add(request.apply(lease));
      if (running.size() == AT_ONCE) {
        running.forEach(CompletableFuture::join);
        running.clear();
      }
    }
    running.forEach(CompletableFuture::join);
  }

  /**
   * Returns the granted time to live of each lease that some keys have. One that has ended counts
   * with a second.
   */
  public static Map<Long, Long> secondsOf(KvClient client, Collection<KeyValue> kvs) {
    Map<Long, Long> seconds = new ConcurrentHashMap<>();
    forEach(
        kvs.stream().map(KeyValue::lease).filter(lease -> lease != 0).collect(Collectors.toSet()),
        lease -> client
            .leases()
            .timeToLive(lease, false)
            .thenAccept(status -> seconds.put(lease, Math.max(1, status.grantedTtlSeconds()))));
    return seconds;
  }
}
