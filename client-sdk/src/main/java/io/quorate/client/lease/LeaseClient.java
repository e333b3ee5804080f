package io.quorate.client.lease;

import io.quorate.api.Api;
import io.quorate.client.Authorization;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.RefusedException;
import io.quorate.client.kv.KeyPrefix;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestKind;
import io.quorate.model.Wire;
import io.quorate.proto.LeaseGrantRequest;
import io.quorate.proto.LeaseKeysRequest;
import io.quorate.proto.LeaseListRequest;
import io.quorate.proto.LeaseResponse;
import io.quorate.proto.LeaseRevokeRequest;
import io.quorate.proto.LeaseTimeToLiveRequest;
import io.quorate.proto.LeaseTimeToLiveResponse;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Response;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Grants, renews and revokes leases. Keys under a lease are deleted when it expires or is revoked.
 * They can be in any regions. Thread-safe. Futures complete on the client's callback threads.
 */
@Api
public final class LeaseClient {
  private static final int PAGE = 5000;
  private static final int PARALLEL_REGIONS = 16;
  /** Maximum number of random ids per grant. Collisions among 63-bit ids are extremely rare. */
  private static final int MAX_DRAWS = 5;

  private static final int SIZE = 32;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(20);

  private final LeaseCalls calls;
  private final LeaseKeeper keeper;
  private final SecureRandom random;
  private final Bytes prefix;

  /** Created by the client. */
  public LeaseClient(LeaseCalls calls) {
    this(calls, new LeaseKeeper(calls), new SecureRandom(), Bytes.EMPTY);
  }

  private LeaseClient(LeaseCalls calls, LeaseKeeper keeper, SecureRandom random, Bytes prefix) {
    this.calls = calls;
    this.keeper = keeper;
    this.random = random;
    this.prefix = prefix;
  }

  /** Returns a client of the same leases that lists only their keys with a prefix, and omits it. */
  public LeaseClient within(Bytes keyPrefix) {
    return new LeaseClient(calls, keeper, random, prefix.concat(keyPrefix));
  }

  LeaseClient authorizedBy(Authorization authorization) {
    return new LeaseClient(calls.authorizedBy(authorization), keeper, random, prefix);
  }

  LeaseCalls calls() {
    return calls;
  }

  LeaseKeeper keeper() {
    return keeper;
  }

  /**
   * Grants a lease with a generated id.
   *
   * @param ttlSeconds the lease lives at least this long after its grant and after each
   *     acknowledged keep-alive; values below the stores' minimum (2 by default) are raised to it;
   *     values above 9,000,000,000 are refused as {@code LEASE_TTL_TOO_LARGE}
   */
  public CompletableFuture<Lease> grant(long ttlSeconds) {
    return publish(draw(ttlSeconds, 1));
  }

  private CompletableFuture<Lease> draw(long ttlSeconds, int draws) {
    long id;
    do {
      id = random.nextLong() & Long.MAX_VALUE;
    } while (id == 0);
    return send(id, ttlSeconds)
        .exceptionallyCompose(
            failure -> draws < MAX_DRAWS && code(failure) == RefusalCode.LEASE_EXISTS
                ? draw(ttlSeconds, draws + 1)
                : CompletableFuture.failedFuture(failure));
  }

  /**
   * Grants a lease with the given id.
   *
   * @param id any number; 0 generates an id; an id in use is refused as {@code LEASE_EXISTS}
   */
  public CompletableFuture<Lease> grant(long ttlSeconds, long id) {
    return id == 0 ? grant(ttlSeconds) : publish(send(id, ttlSeconds));
  }

  private CompletableFuture<Lease> send(long id, long ttlSeconds) {
    LeaseGrantRequest body =
        LeaseGrantRequest.newBuilder().setId(id).setTtl(ttlSeconds).build();
    return calls.call(
        new LeaseCalls.LeaseCall<>(
            RequestKind.LEASE_GRANT,
            LeaseKeys.of(id),
            null,
            true,
            SIZE,
            request -> request.setLeaseGrant(body),
            Response.BodyCase.LEASE,
            response -> {
              LeaseResponse lease = response.getLease();
              return new Lease(lease.getId(), lease.getTtl(), lease.getGrantRevision());
            }),
        calls.timeout());
  }

  /**
   * Revokes a lease. All its keys are deleted when the future completes. An unknown lease is
   * refused as {@code LEASE_NOT_FOUND}. A lease that is granted with the same id after the future
   * has completed is never affected.
   */
  public CompletableFuture<Void> revoke(long id) {
    long deadline = System.nanoTime() + calls.timeout().toNanos();
    return publish(currentGrant(id, calls.timeout())
        .thenCompose(
            grant -> revoke(grant.orElseThrow(RefusedException::leaseNotFound), deadline)));
  }

  /** Revokes one grant of an id. */
  CompletableFuture<Void> revoke(Grant grant) {
    return publish(revoke(grant, System.nanoTime() + calls.timeout().toNanos()));
  }

  /** Same, but gives up when the lease would expire anyway. Completes on an I/O thread. */
  CompletableFuture<Void> revokeWithinTtl(Lease lease) {
    long timeoutNanos =
        Math.min(calls.timeout().toNanos(), TimeUnit.SECONDS.toNanos(lease.ttlSeconds()));
    return revoke(Grant.of(lease), System.nanoTime() + timeoutNanos);
  }

  private CompletableFuture<Void> revoke(Grant grant, long deadline) {
    return sendRevoke(grant, deadline)
        .exceptionallyCompose(failure -> Futures.cause(failure) instanceof OutcomeUnknownException
            ? revokeAgain(grant, deadline, failure)
            : CompletableFuture.failedFuture(failure));
  }

  /**
   * Repeats a revocation whose outcome is unknown. It has succeeded once the grant is gone. No
   * other failure of the repetition says what became of the earlier attempt.
   */
  private CompletableFuture<Void> revokeAgain(Grant grant, long deadline, Throwable unknown) {
    if (deadline - System.nanoTime() <= 0) {
      return CompletableFuture.failedFuture(unknown);
    }
    return sendRevoke(grant, deadline).exceptionallyCompose(failure -> {
      if (code(failure) == RefusalCode.LEASE_NOT_FOUND) {
        return CompletableFuture.allOf();
      }
      return Futures.cause(failure) instanceof OutcomeUnknownException
          ? revokeAgain(grant, deadline, failure)
          : CompletableFuture.failedFuture(
              new OutcomeUnknownException("the outcome of the revocation is unknown: "
                  + Futures.cause(failure).getMessage()));
    });
  }

  private CompletableFuture<Void> sendRevoke(Grant grant, long deadline) {
    LeaseRevokeRequest body = LeaseRevokeRequest.newBuilder()
        .setId(grant.id())
        .setGrantRevision(grant.revision())
        .build();
    LeaseCalls.LeaseCall<LeaseResponse> call = new LeaseCalls.LeaseCall<>(
        RequestKind.LEASE_REVOKE,
        LeaseKeys.of(grant.id()),
        null,
        true,
        SIZE,
        request -> request.setLeaseRevoke(body),
        Response.BodyCase.LEASE,
        Response::getLease);
    return calls.call(call, remaining(deadline)).thenAccept(done -> {});
  }

  private static Duration remaining(long deadline) {
    return Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
  }

  /** Returns whether the id still has this grant, which may be in the middle of its revocation. */
  CompletableFuture<Boolean> exists(Grant grant, Duration timeout) {
    return currentGrant(grant.id(), timeout).thenApply(Optional.of(grant)::equals);
  }

  private CompletableFuture<Optional<Grant>> currentGrant(long id, Duration timeout) {
    return lookUp(id, timeout)
        .thenApply(found -> found.getTtl() < 0 || found.getGrantRevision() == 0
            ? Optional.empty()
            : Optional.of(new Grant(id, found.getGrantRevision())));
  }

  /**
   * Returns the remaining time to live of a lease, and its keys if requested. For an unknown lease,
   * the time to live is -1.
   */
  public CompletableFuture<LeaseStatus> timeToLive(long id, boolean keys) {
    return publish(lookUp(id)
        .thenCompose(found -> keys && found.getTtl() >= 0
            ? keys(id, found, List.of(KeyRange.ALL)).thenApply(all -> status(id, found, all))
            : CompletableFuture.completedFuture(status(id, found, List.of()))));
  }

  /**
   * Returns the keys of a lease within the given ranges, which must not overlap. An unknown lease
   * has none.
   */
  public CompletableFuture<List<Bytes>> keysWithin(long id, List<KeyRange> ranges) {
    return publish(lookUp(id).thenCompose(found -> keys(id, found, ranges)));
  }

  CompletableFuture<LeaseTimeToLiveResponse> lookUp(long id) {
    return lookUp(id, calls.timeout());
  }

  private CompletableFuture<LeaseTimeToLiveResponse> lookUp(long id, Duration timeout) {
    LeaseTimeToLiveRequest body = LeaseTimeToLiveRequest.newBuilder().setId(id).build();
    return calls.call(
        new LeaseCalls.LeaseCall<>(
            RequestKind.LEASE_TIME_TO_LIVE,
            LeaseKeys.of(id),
            null,
            false,
            SIZE,
            request -> request.setLeaseTimeToLive(body),
            Response.BodyCase.LEASE_TIME_TO_LIVE,
            Response::getLeaseTimeToLive),
        timeout);
  }

  static LeaseStatus status(long id, LeaseTimeToLiveResponse found, List<Bytes> keys) {
    return new LeaseStatus(
        id, found.getTtl(), found.getGrantedTtl(), found.getGrantRevision(), keys);
  }

  /** Reads at most one key of each range. */
  CompletableFuture<Boolean> hasKeyWithin(long id, List<KeyRange> ranges) {
    return publish(lookUp(id).thenCompose(found -> {
      CompletableFuture<Boolean> any = CompletableFuture.completedFuture(false);
      for (KeyRange range : registered(found, ranges)) {
        LeasePages<Bytes> pages =
            new LeasePages<>(calls, List.of(range), part -> keyPage(id, part, 1));
        any = any.thenCombine(pages.hasAny(), Boolean::logicalOr);
      }
      return any;
    }));
  }

  private CompletableFuture<List<Bytes>> keys(
      long id, LeaseTimeToLiveResponse found, List<KeyRange> ranges) {
    KeyPrefix view = new KeyPrefix(prefix);
    return keys(id, registered(found, ranges))
        .thenApply(keys -> keys.stream().map(view::remove).toList());
  }

  /**
   * Returns the parts of the ranges in which the lease may have keys, with this client's prefix.
   */
  private List<KeyRange> registered(LeaseTimeToLiveResponse found, List<KeyRange> ranges) {
    KeyPrefix view = new KeyPrefix(prefix);
    return found.getRangesList().stream()
        .map(Wire::range)
        .flatMap(registered ->
            ranges.stream().map(view::add).filter(registered::overlaps).map(registered::intersect))
        .toList();
  }

  /** Returns the keys of a lease in the given ranges. Completes on an I/O thread. */
  CompletableFuture<List<Bytes>> keys(long id, List<KeyRange> ranges) {
    CompletableFuture<List<Bytes>> all = CompletableFuture.completedFuture(List.of());
    for (KeyRange range : ranges) {
      all = all.thenCombine(pages(range, part -> keyPage(id, part)), LeaseClient::joined);
    }
    return all;
  }

  LeaseCalls.LeaseCall<Page<Bytes>> keyPage(long id, KeyRange part) {
    return keyPage(id, part, PAGE);
  }

  private LeaseCalls.LeaseCall<Page<Bytes>> keyPage(long id, KeyRange part, int limit) {
    LeaseKeysRequest body = LeaseKeysRequest.newBuilder()
        .setId(id)
        .setRange(Wire.range(part))
        .setLimit(limit)
        .build();
    return new LeaseCalls.LeaseCall<>(
        RequestKind.LEASE_KEYS,
        part.start(),
        part,
        false,
        body.getSerializedSize(),
        request -> request.setLeaseKeys(body),
        Response.BodyCase.LEASE_KEYS,
        response -> new Page<>(
            response.getLeaseKeys().getKeysList().stream().map(Bytes::of).toList(),
            Bytes.of(response.getLeaseKeys().getNext())));
  }

  /** Returns the ids of all leases in unsigned order, including those that are being revoked. */
  public CompletableFuture<List<Long>> list() {
    return publish(pages(LeaseKeys.ALL, this::listPage)
        .thenApply(all -> all.stream().map(ListedLease::id).toList()));
  }

  /** Same as {@link #list}, but the lease that expires next is the first. */
  public CompletableFuture<List<Long>> listByExpiry() {
    return publish(pages(LeaseKeys.ALL, this::listPage)
        .thenApply(all ->
            all.stream().sorted(ListedLease.BY_EXPIRY).map(ListedLease::id).toList()));
  }

  LeaseCalls.LeaseCall<Page<ListedLease>> listPage(KeyRange part) {
    LeaseListRequest body =
        LeaseListRequest.newBuilder().setRange(Wire.range(part)).setLimit(PAGE).build();
    return new LeaseCalls.LeaseCall<>(
        RequestKind.LEASE_LIST,
        part.start(),
        part,
        false,
        body.getSerializedSize(),
        request -> request.setLeaseList(body),
        Response.BodyCase.LEASE_LIST,
        response -> {
          List<Long> ids = response.getLeaseList().getIdsList();
          return new Page<>(
              ListedLease.of(
                  response.getLeaseList(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime())),
              response.getLeaseList().getMore()
                  ? LeaseKeys.of(ids.get(ids.size() - 1)).next()
                  : Bytes.EMPTY);
        });
  }

  /**
   * One page of a response.
   *
   * @param next start of the next page; empty if this is the last one
   */
  record Page<T>(List<T> items, Bytes next) {}

  /** Reads all pages of a range within one timeout, from several regions at a time. */
  private <T> CompletableFuture<List<T>> pages(
      KeyRange range, Function<KeyRange, LeaseCalls.LeaseCall<Page<T>>> requestFactory) {
    long deadline = System.nanoTime() + calls.timeout().toNanos();
    return calls.parts(range, calls.timeout()).thenCompose(parts -> {
      CompletableFuture<List<T>> all = CompletableFuture.completedFuture(List.of());
      for (int i = 0; i < parts.size(); i += PARALLEL_REGIONS) {
        List<KeyRange> some = parts.subList(i, Math.min(parts.size(), i + PARALLEL_REGIONS));
        all = all.thenCompose(before -> {
          CompletableFuture<List<T>> next = CompletableFuture.completedFuture(before);
          for (KeyRange part : some) {
            next = next.thenCombine(
                new LeasePages<>(calls, List.of(part), requestFactory).readAll(deadline),
                LeaseClient::joined);
          }
          return next;
        });
      }
      return all;
    });
  }

  static <T> List<T> joined(List<T> left, List<T> right) {
    if (left.isEmpty()) {
      return right;
    }
    List<T> both = new ArrayList<>(left);
    both.addAll(right);
    return both;
  }

  /**
   * Sends one keep-alive.
   *
   * @return minimum remaining time to live in seconds; 0 if the lease does not exist
   */
  public CompletableFuture<Long> keepAliveOnce(long id) {
    return publish(
        keepAliveOnce(Grant.any(id), 0, System.nanoTime() + calls.timeout().toNanos()));
  }

  /**
   * Keeps a lease for a time above its time to live, without further keep-alives. The hold ends
   * with the next keep-alive of any client, or with {@link #release}.
   *
   * @param time in whole seconds
   * @return whether the lease exists
   */
  public CompletableFuture<Boolean> hold(long id, Duration time) {
    return publish(setRemaining(id, time));
  }

  /**
   * Ends the hold of a lease. Does not change a lease that is not held any more.
   *
   * @param left time until it expires without a keep-alive, in whole seconds, at least one and at
   *     most its time to live
   * @return whether the lease exists
   */
  public CompletableFuture<Boolean> release(long id, Duration left) {
    return publish(setRemaining(id, left));
  }

  private CompletableFuture<Boolean> setRemaining(long id, Duration time) {
    long deadline = System.nanoTime() + calls.timeout().toNanos();
    return keepAliveOnce(Grant.any(id), Math.max(1, time.toSeconds()), deadline)
        .thenApply(left -> left > 0);
  }

  private CompletableFuture<Long> keepAliveOnce(Grant grant, long remaining, long deadline) {
    long left = deadline - System.nanoTime();
    return calls
        .call(
            LeaseKeeper.keepAliveRequest(List.of(grant), remaining),
            Duration.ofNanos(Math.max(1, left)))
        .thenCompose(response -> {
          if (response.getRemaining() != remaining) {
            throw new IllegalStateException("a store cannot hold leases: upgrade all stores");
          }
          if (response.getTtls(0) >= 0) {
            return CompletableFuture.completedFuture(response.getTtls(0));
          }
          // The lease owner region cannot confirm now: it is about to end the lease, or to record
          // its remaining time.
          return calls
              .pause(RETRY_PAUSE)
              .thenCompose(now -> keepAliveOnce(grant, remaining, deadline));
        });
  }

  /**
   * Keeps a lease alive until its session or the client is closed. Keep-alives of many leases share
   * one message. The session belongs to the present grant of the id, and never renews a later one.
   *
   * @return completes with a session after the first acknowledged keep-alive; fails with
   *     {@code LEASE_NOT_FOUND} if the lease does not exist
   */
  public CompletableFuture<Session> keepAlive(long id) {
    long sentAt = System.nanoTime();
    long deadline = sentAt + calls.timeout().toNanos();
    return publish(currentGrant(id, calls.timeout())
        .thenApply(found -> found.orElseThrow(RefusedException::leaseNotFound))
        .thenCompose(grant -> keepAliveOnce(grant, 0, deadline).thenApply(ttl -> {
          if (ttl == 0) {
            throw RefusedException.leaseNotFound();
          }
          return open(new Lease(id, ttl, grant.revision()), sentAt);
        })));
  }

  private Session open(Lease lease, long sentAt) {
    return new Session(this, lease, keeper.keep(Grant.of(lease), lease.ttlSeconds(), sentAt));
  }

  /** Grants a lease and keeps it alive. */
  public CompletableFuture<Session> session(long ttlSeconds) {
    long sentAt = System.nanoTime();
    CompletableFuture<Session> opened = draw(ttlSeconds, 1).thenApply(lease -> open(lease, sentAt));
    CompletableFuture<Session> published = publish(opened);
    Futures.onComplete(published, (received, failure) -> {
      if (received == null) {
        // After a cancellation or a timeout, no caller can stop the keep-alives.
        Futures.ignore(opened.thenCompose(Session::end));
      }
    });
    return published;
  }

  /**
   * Stops all keep-alives and notifies the sessions. Called by the client that owns this object.
   */
  public void close() {
    keeper.close();
  }

  private <T> CompletableFuture<T> publish(CompletableFuture<T> direct) {
    return Futures.publish(direct, calls.callbacks(), Futures::cause);
  }

  static @Nullable RefusalCode code(Throwable failure) {
    return Futures.cause(failure) instanceof RefusedException refused ? refused.code() : null;
  }
}
