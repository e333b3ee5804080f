package io.quorate.soak.lease;

import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.model.Bytes;
import io.quorate.soak.fault.Fault;
import io.quorate.soak.fault.FaultHost;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/**
 * Tests a lease with 1,000 keys in all regions. The store that leads the lease owner region is
 * killed during the revocation. At the end no key may be left, and no key may be deleted while the
 * lease can still be kept alive. Single use. Blocks the caller's thread.
 */
final class BigLease {
  private static final int KEYS = 1_000;
  private static final long TTL_SECONDS = 600;
  private static final long POLL_NANOS = 5_000_000;
  /**
   * Maximum delay between the revocation request and the kill, so that the kill happens at a random
   * point of the revocation.
   */
  private static final long KILL_NANOS_MAX = 150_000_000;

  private final QuorateClient client;
  private final FaultHost host;
  private final LoadKeys keys;
  private final Duration timeout;
  private final Random random;
  private final List<Bytes> put = new ArrayList<>();

  BigLease(QuorateClient client, FaultHost host, LoadKeys keys, Duration timeout, Random random) {
    this.client = client;
    this.host = host;
    this.keys = keys;
    this.timeout = timeout;
    this.random = random;
  }

  /** Runs the test and returns the violations. */
  List<String> run() {
    long lease = grant();
    fill(lease);
    CompletableFuture<Void> revoked = client.leases().revoke(lease);
    LockSupport.parkNanos(random.nextLong(KILL_NANOS_MAX));
    host.killLeaderOf(LeaseIds.ownerKey(lease));
    List<String> broken = new ArrayList<>();
    check(lease, broken);
    host.heal(Fault.KILL_STORE, List.of());
    watchItEnd(lease, revoked, broken);
    return broken;
  }

  /** Grants a lease, with retries. A lease whose grant got no response expires by itself. */
  private long grant() {
    return Waits.retry(() -> client.leases().grant(TTL_SECONDS).join().id(), timeout);
  }

  /** Writes all keys, or throws: the checks would pass for a lease without keys. */
  private void fill(long lease) {
    List<CompletableFuture<Boolean>> written = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      Bytes key = keys.bytes(i % keys.count())
          .concat(Bytes.utf8("/big/" + Long.toHexString(lease) + "/" + i));
      put.add(key);
      written.add(write(key, lease).handle((done, failure) -> failure == null));
    }
    for (int i = 0; i < KEYS; i++) {
      Bytes key = put.get(i);
      if (!written.get(i).join()) {
        Waits.retry(() -> write(key, lease).join(), timeout);
      }
    }
  }

  private CompletableFuture<PutResult> write(Bytes key, long lease) {
    return client.put(key, Bytes.utf8("v"), PutOptions.DEFAULT.withLease(lease));
  }

  private void watchItEnd(long lease, CompletableFuture<Void> first, List<String> broken) {
    CompletableFuture<Void> revoked = first;
    long deadline = System.nanoTime() + timeout.toNanos();
    while (deadline - System.nanoTime() > 0) {
      if (revoked.isCompletedExceptionally()) {
        // The outcome is unknown, or the lease is already deleted. A second revocation is harmless.
        revoked = client.leases().revoke(lease);
      }
      if (check(lease, broken)) {
        return;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    broken.add("RevokedIsGone: lease " + Long.toHexString(lease) + " with " + put.size()
        + " keys still has " + alive() + " keys after " + timeout);
  }

  /**
   * Returns whether the lease and all its keys are deleted. Also checks for combinations that must
   * never be visible.
   */
  private boolean check(long lease, List<String> broken) {
    try {
      LeaseStatus status = client.leases().timeToLive(lease, false).join();
      long there = alive();
      if (!status.exists() && there > 0) {
        broken.add("NoKeyIsLeft: lease " + Long.toHexString(lease) + " is deleted, but has " + there
            + " keys of " + put.size());
      }
      if (there < put.size()) {
        long kept = client.leases().keepAliveOnce(lease).join();
        if (kept > 0) {
          broken.add("NoKeyGoesAlone: lease " + Long.toHexString(lease) + " has " + there
              + " keys of " + put.size() + ", but can be kept alive for " + kept + " s");
        }
      }
      return !status.exists() && there == 0;
    } catch (CompletionException | QuorateException e) {
      // The state cannot be read at the moment.
      return false;
    }
  }

  private long alive() {
    List<CompletableFuture<Boolean>> reads = put.stream()
        .map(key -> client.get(key).thenApply(found -> found.isPresent()))
        .toList();
    return reads.stream().filter(CompletableFuture::join).count();
  }
}
