package io.quorate.client.lease;

import io.quorate.api.Api;
import io.quorate.client.call.CallResults;
import io.quorate.concurrent.Futures;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lease that is kept alive until the session is closed. Code that depends on the session must
 * watch {@link #lost}: after it completes, the keys under the lease may be deleted. Thread-safe.
 */
@Api
public final class Session implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Session.class);

  private final LeaseClient client;
  private final Lease lease;
  private final CompletableFuture<LeaseLoss> lost;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Set<Reliance> registrations = ConcurrentHashMap.newKeySet();

  /**
   * A registered callback for the loss of the session. It is called once, unless it is closed
   * before. Thread-safe.
   */
  public final class Reliance implements AutoCloseable {
    private final Consumer<LeaseLoss> listener;

    private Reliance(Consumer<LeaseLoss> listener) {
      this.listener = listener;
    }

    private void notifyListeners(LeaseLoss why) {
      if (registrations.remove(this)) {
        try {
          listener.accept(why);
        } catch (RuntimeException | Error e) {
          LOG.warn(
              "lease={} callback for the loss of the session failed", Long.toHexString(id()), e);
        }
      }
    }

    @Override
    public void close() {
      registrations.remove(this);
    }
  }

  Session(LeaseClient client, Lease lease, CompletableFuture<LeaseLoss> lost) {
    this.client = client;
    this.lease = lease;
    this.lost = lost;
    // Each listener is a task of its own, so that a blocked one cannot hide the loss from others.
    Futures.ignore(lost.thenAccept(why -> registrations.forEach(
        each -> client.calls().callbacks().execute(() -> each.notifyListeners(why)))));
  }

  public Lease lease() {
    return lease;
  }

  /** Returns the id of the lease, which attaches keys to it. */
  public long id() {
    return lease.id();
  }

  /**
   * Returns a future that completes when the lease has ended, may have expired, or the session is
   * closed. It never fails.
   */
  public CompletableFuture<LeaseLoss> lost() {
    return CallResults.isolated(lost, client.calls().callbacks());
  }

  public boolean isLost() {
    return lost.isDone();
  }

  /**
   * Registers a callback for the loss of the session. Unlike a dependent of {@link #lost}, it can
   * be removed.
   */
  public Reliance relied(Consumer<LeaseLoss> listener) {
    Reliance registration = new Reliance(listener);
    registrations.add(registration);
    if (lost.isDone()) {
      registration.notifyListeners(lost.join());
    }
    return registration;
  }

  /** Returns how long the lease is still known to live; zero if it may have expired. */
  public Duration proven() {
    return Duration.ofNanos(client.keeper().provenNanos(Grant.of(lease)));
  }

  /**
   * Stops the keep-alives and revokes the lease, without blocking. Its keys are deleted when the
   * future completes.
   */
  public CompletableFuture<Void> end() {
    closed.set(true);
    orphan();
    return client.revoke(Grant.of(lease));
  }

  /**
   * Stops the keep-alives and leaves the lease, for example to another process. Its keys are
   * deleted when it expires.
   */
  public void orphan() {
    client.keeper().stop(Grant.of(lease), LeaseLoss.CLOSED);
  }

  /**
   * Stops the keep-alives and revokes the lease, which releases its locks and deletes its keys.
   * Blocks until that is done, at most for the request timeout or the time to live. A failure is
   * logged, and the lease then expires.
   */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    orphan();
    try {
      client.revokeWithinTtl(lease).join();
    } catch (CompletionException failure) {
      if (LeaseClient.code(failure) != RefusalCode.LEASE_NOT_FOUND) {
        LOG.warn(
            "lease={} revocation failed, and the lease will expire: {}",
            Long.toHexString(id()),
            Futures.cause(failure).getMessage());
      }
    }
  }
}
