package io.quorate.client.lease;

import io.quorate.api.Internal;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.txn.Committed;
import io.quorate.client.txn.Transaction;
import io.quorate.client.txn.TransactionClient;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestKind;
import io.quorate.model.Wire;
import io.quorate.proto.LeaseRegisterRequest;
import io.quorate.proto.LeaseResponse;
import io.quorate.proto.LeaseStripRequest;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the lease requests between stores. Stores use the ordinary client for them. Both requests
 * are idempotent. Thread-safe. Futures may complete on I/O threads.
 *
 * @hidden
 */
@Internal
public final class LeasePeers {
  private static final Logger LOG = LoggerFactory.getLogger(LeasePeers.class);
  private static final RangeOptions HEAD = RangeOptions.DEFAULT.withKeysOnly().withoutCount();

  /** Maximum number of regions that one revocation processes at the same time. */
  private static final int LANES = 8;

  private final LeaseCalls calls;
  private final LeaseClient leases;
  private final TransactionClient transactions;

  /** Created by the client. */
  public LeasePeers(LeaseCalls calls, LeaseClient leases, TransactionClient transactions) {
    this.calls = calls;
    this.leases = leases;
    this.transactions = transactions;
  }

  /**
   * Registration of a key range in the lease owner region.
   *
   * @param grantRevision grant revision of the lease
   * @param ownerRevision revision of the log entry in the owner region
   * @param range recorded range, in which a revocation will search for keys
   */
  public record Registered(long grantRevision, long ownerRevision, KeyRange range) {}

  /** A region has not executed its step of a revocation. */
  public static final class StepException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Bytes at;

    private StepException(Bytes at, Throwable failure) {
      super(Futures.cause(failure).getMessage(), Futures.cause(failure));
      this.at = at;
    }

    /** Returns a key of the region. */
    public Bytes at() {
      return at;
    }
  }

  /**
   * Records in the lease owner region that keys of a range may be put under the lease. Returns an
   * empty result if the lease does not exist.
   */
  public CompletableFuture<Optional<Registered>> register(
      long lease, KeyRange range, Duration timeout) {
    LeaseRegisterRequest body = LeaseRegisterRequest.newBuilder()
        .setId(lease)
        .setRange(Wire.range(range))
        .build();
    LeaseCalls.LeaseCall<Registered> call = new LeaseCalls.LeaseCall<>(
        RequestKind.LEASE_REGISTER,
        LeaseKeys.of(lease),
        null,
        false,
        body.getSerializedSize(),
        request -> request.setLeaseRegister(body),
        Response.BodyCase.LEASE,
        LeasePeers::registered);
    return Futures.publish(
        calls
            .call(call, timeout)
            .thenApply(Optional::of)
            .exceptionallyCompose(
                failure -> LeaseClient.code(failure) == RefusalCode.LEASE_NOT_FOUND
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : CompletableFuture.failedFuture(failure)),
        Runnable::run,
        Futures::cause);
  }

  private static Registered registered(Response response) {
    LeaseResponse lease = response.getLease();
    return new Registered(
        lease.getGrantRevision(), response.getRevision(), Wire.range(lease.getRanges(0)));
  }

  /**
   * Deletes the keys of a lease that is being revoked, in all given ranges. All regions first stop
   * to accept puts under the lease. If the keys fit into one transaction, they are deleted at one
   * revision, otherwise one region after the other.
   *
   * @param timeout of each request
   * @return number of deleted keys; every region of the ranges then has a record that the lease has
   *     ended. Fails with {@link StepException} if a region does not serve
   */
  public CompletableFuture<Long> revoke(
      long lease, long grantRevision, List<KeyRange> ranges, Duration timeout) {
    Step delete = new Step(lease, grantRevision, timeout, false);
    Step close = new Step(lease, grantRevision, timeout, true);
    return parts(ranges, timeout)
        .thenCompose(all -> all.size() == 1
            // One entry does both. The request fails if the region was split meanwhile.
            ? from(delete, all.get(0).start(), all.get(0).end(), all.get(0))
            : eachRegion(close, all).thenCompose(closed -> deleteKeys(delete, all)));
  }

  private CompletableFuture<List<KeyRange>> parts(List<KeyRange> ranges, Duration timeout) {
    CompletableFuture<List<KeyRange>> parts = CompletableFuture.completedFuture(List.of());
    for (KeyRange range : ranges) {
      parts = parts.thenCombine(calls.parts(range, timeout), LeaseClient::joined);
    }
    return parts;
  }

  private CompletableFuture<Long> deleteKeys(Step step, List<KeyRange> parts) {
    CompletableFuture<Long> atOnce = parts.size() > 1
        ? deleteAtOneRevision(new Grant(step.lease(), step.grantRevision()), parts, step.timeout())
        : CompletableFuture.completedFuture(0L);
    return atOnce.thenCompose(gone -> eachRegion(step, parts).thenApply(rest -> gone + rest));
  }

  /**
   * Returns the number of deleted keys; 0 if the transaction failed. The caller then deletes the
   * keys one region after the other.
   */
  private CompletableFuture<Long> deleteAtOneRevision(
      Grant grant, List<KeyRange> ranges, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    return leases
        .keys(grant.id(), ranges)
        .thenCompose(keys -> keys.isEmpty() || keys.size() > transactions.maxKeys()
            ? CompletableFuture.completedFuture(0L)
            : transactions
                .transact(body -> deleteIfCurrent(body, grant, keys, timeout), deadline)
                .thenApply(Committed::value))
        .exceptionally(failure -> {
          LOG.info(
              "deleting the keys of a lease region by region: lease={} cause={}",
              Long.toHexString(grant.id()),
              failure.toString());
          return 0L;
        });
  }

  /**
   * A key names only the id of its lease. If the grant still exists after the transaction has
   * started, its snapshot has no key of a later grant, and a later put of a key is a conflict.
   */
  private CompletableFuture<Long> deleteIfCurrent(
      Transaction body, Grant grant, List<Bytes> keys, Duration timeout) {
    return leases
        .exists(grant, timeout)
        .thenCompose(exists ->
            exists ? delete(body, grant.id(), keys) : CompletableFuture.completedFuture(0L));
  }

  /** Deletes in the order of the keys, in which watchers also receive the events from etcd. */
  private static CompletableFuture<Long> delete(Transaction body, long lease, List<Bytes> keys) {
    List<CompletableFuture<RangeResult>> found =
        keys.stream().map(key -> body.range(KeyRange.single(key), HEAD)).toList();
    return CompletableFuture.allOf(found.toArray(CompletableFuture[]::new)).thenApply(done -> {
      long deleted = 0;
      for (int i = 0; i < keys.size(); i++) {
        deleted += deleteIfUnder(body, lease, keys.get(i), found.get(i).join());
      }
      return deleted;
    });
  }

  private static long deleteIfUnder(Transaction body, long lease, Bytes key, RangeResult found) {
    if (found.kvs().stream().noneMatch(kv -> kv.lease() == lease)) {
      return 0;
    }
    body.delete(key);
    return 1;
  }

  private CompletableFuture<Long> eachRegion(Step step, List<KeyRange> all) {
    List<CompletableFuture<Long>> lanes = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      KeyRange part = all.get(i);
      if (i < LANES) {
        lanes.add(from(step, part.start(), part.end(), null));
      } else {
        lanes.set(
            i % LANES,
            lanes
                .get(i % LANES)
                .thenCompose(done ->
                    from(step, part.start(), part.end(), null).thenApply(more -> done + more)));
      }
    }
    return lanes.stream()
        .reduce(
            CompletableFuture.completedFuture(0L),
            (left, right) -> left.thenCombine(right, Long::sum));
  }

  /** @param keepKeys whether the regions only close the lease */
  private record Step(long lease, long grantRevision, Duration timeout, boolean keepKeys) {}

  /**
   * Processes one region after the other. Each response contains the end of its region, so no key
   * is skipped when regions are split or merged meanwhile.
   *
   * @param span range that must be in one region; null for any number of them
   */
  private CompletableFuture<Long> from(Step step, Bytes at, Bytes end, @Nullable KeyRange span) {
    LeaseStripRequest body = LeaseStripRequest.newBuilder()
        .setAt(at.toByteString())
        .setId(step.lease())
        .setGrantRevision(step.grantRevision())
        .setKeepKeys(step.keepKeys())
        .build();
    return calls
        .call(
            new LeaseCalls.LeaseCall<>(
                RequestKind.LEASE_STRIP,
                at,
                span,
                false,
                body.getSerializedSize(),
                request -> request.setLeaseStrip(body),
                Response.BodyCase.LEASE,
                Response::getLease),
            step.timeout())
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(new StepException(at, failure)))
        .thenCompose(response -> {
          Bytes next =
              response.getMore() ? at : Wire.range(response.getRanges(0)).end();
          boolean over = !response.getMore()
              && (next.isEmpty() || (!end.isEmpty() && next.compareTo(end) >= 0));
          return over
              ? CompletableFuture.completedFuture(response.getDeleted())
              : from(step, next, end, null).thenApply(more -> response.getDeleted() + more);
        });
  }
}
