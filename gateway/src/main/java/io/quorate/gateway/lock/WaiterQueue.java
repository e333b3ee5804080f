package io.quorate.gateway.lock;

import io.grpc.Context;
import io.grpc.Status;
import io.quorate.client.ClientState;
import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RequestContext;
import io.quorate.client.RevisionFilter;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.TxnBuilder;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.gateway.call.CallMemory;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.memory.MemoryPool;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The queue of waiters for a name. Each has a key under its lease, and the create revisions define
 * the order (etcd client/v3/concurrency). Locks and elections use it. Owned by a gateway. Calls
 * never block.
 *
 * <p>The keys of a name can be in several regions. A waiter first creates its key and then reads
 * the keys before it. That read contains every key with a lower create revision, since revisions
 * follow real time. In one region, the transaction that creates the key also finds out whether
 * there is any other.
 */
public final class WaiterQueue {
  /** Estimated heap of a waiting call with its watch, without its key. */
  private static final int WAITER_BYTES = 4 << 10;

  /** Time to live that etcd gives the lease of a caller without one. */
  private static final long OWN_LEASE_SECONDS = 60;

  private static final Status SESSION_EXPIRED =
      Status.UNKNOWN.withDescription("mutex: session is expired");

  private final QuorateClient client;
  private final MemoryPool memory;
  private final RequestContext caller;

  /** @param memory holds the waiting calls; further ones are refused */
  public WaiterQueue(QuorateClient client, MemoryPool memory) {
    this(client, memory, RequestContext.INLINE);
  }

  private WaiterQueue(QuorateClient client, MemoryPool memory, RequestContext caller) {
    this.memory = memory;
    this.client = client;
    this.caller = caller;
  }

  /** Returns the queue whose writes need the permission of the call that this thread serves. */
  WaiterQueue ofCurrentCall() {
    return new WaiterQueue(
        client,
        memory,
        RequestContext.INLINE.withAuthorization(CallMemory.current().authorization()));
  }

  /** Deletes the key of a place, whichever revision has created it. */
  CompletableFuture<DeleteResult> delete(KeyRange key) {
    return client.execute(new TxnOp.Delete(key, DeleteOptions.DEFAULT), caller.options());
  }

  /**
   * A place in the queue.
   *
   * @param prefix prefix of all keys of the name
   * @param key key of this place
   * @param created create revision of the key
   * @param lease lease of the key
   * @param revision revision of this state
   * @param value previous value, if the key already existed
   * @param alone whether the queue had no other key at that revision
   */
  record Place(
      Bytes prefix,
      Bytes key,
      long created,
      long lease,
      long revision,
      Optional<Bytes> value,
      boolean alone) {}

  public static Bytes prefix(Bytes name) {
    return name.concat(Bytes.utf8("/"));
  }

  /** Returns the key of the waiter with this lease. */
  public static Bytes key(Bytes name, long lease) {
    return prefix(name).concat(Bytes.utf8(Long.toString(lease, 16)));
  }

  /** Returns the caller's lease, or grants a new one. */
  CompletableFuture<Long> lease(long brought) {
    return brought != 0
        ? CompletableFuture.completedFuture(brought)
        : client.leases().grant(OWN_LEASE_SECONDS).thenApply(lease -> lease.id());
  }

  /** Takes a place in the queue. A waiter with the same lease keeps its existing place. */
  CompletableFuture<Place> enter(Bytes name, long lease, Bytes value) {
    Bytes prefix = prefix(name);
    Bytes key = key(name, lease);
    List<TxnOp> create =
        new ArrayList<>(List.of(TxnOp.put(key, value, PutOptions.DEFAULT.withLease(lease))));
    KeyRange queue = KeyRange.prefix(prefix);
    // Over several regions, the read would make all waiters conflict with each other.
    if (new ClientState(client).isInOneRegion(queue)) {
      create.add(new TxnOp.Range(
          queue, RangeOptions.DEFAULT.withKeysOnly().withoutCount().withLimit(2)));
    }
    return commit(client
            .txn()
            .when(Compare.createRevision(key, Compare.Relation.EQUAL, 0))
            .then(create.toArray(TxnOp[]::new))
            .otherwise(TxnOp.get(key)))
        .thenApply(result -> place(prefix, key, lease, result));
  }

  private static Place place(Bytes prefix, Bytes key, long lease, TxnResult result) {
    if (result.results().get(0) instanceof PutResult) {
      boolean alone = result.results().size() > 1 && result.range(1).kvs().size() == 1;
      return new Place(
          prefix, key, result.revision(), lease, result.revision(), Optional.empty(), alone);
    }
    KeyValue found = result.range(0).kvs().get(0);
    return new Place(
        prefix,
        key,
        found.createRevision(),
        lease,
        result.revision(),
        Optional.of(found.value()),
        /* alone= */ false);
  }

  /**
   * Waits until the place is the first. Gives it up when the call ends or the cluster fails.
   *
   * @return a revision at which it was the first; fails if its key was deleted during the wait
   */
  CompletableFuture<Long> awaitFirst(Place place, Context call) {
    if (place.alone() && !call.isCancelled()) {
      return CompletableFuture.completedFuture(place.revision());
    }
    return awaitPredecessors(place, call)
        .exceptionallyCompose(failure -> leave(place.key(), place.created()).handle((left, _) -> {
          throw EtcdErrors.of(failure);
        }))
        .thenCompose(first ->
            client.range(KeyRange.single(place.key()), RangeOptions.DEFAULT.withKeysOnly()))
        .thenApply(found -> {
          if (found.kvs().isEmpty() || found.kvs().get(0).createRevision() != place.created()) {
            throw SESSION_EXPIRED.asRuntimeException();
          }
          return found.revision();
        });
  }

  private CompletableFuture<Void> awaitPredecessors(Place place, Context call) {
    long bytes = WAITER_BYTES
        + 4L * place.key().length()
        + place.value().map(Bytes::length).orElse(0);
    if (!memory.tryReserve(bytes)) {
      return CompletableFuture.failedFuture(EtcdErrors.TOO_MANY_REQUESTS.asRuntimeException());
    }
    CompletableFuture<Void> done =
        new PredecessorWait(client, this::lastBefore, place, call).begin();
    return done.whenComplete((first, failure) -> memory.release(bytes));
  }

  /** Returns the key directly before the place; empty if there is none. */
  private CompletableFuture<RangeResult> lastBefore(Place place) {
    return client.range(
        KeyRange.prefix(place.prefix()),
        RangeOptions.DEFAULT
            .filtered(new RevisionFilter(0, 0, 0, place.created() - 1))
            .sortedBy(SortTarget.CREATE, SortOrder.DESCENDING)
            .withKeysOnly()
            .withoutCount()
            .withLimit(1));
  }

  /** Returns the first key of the queue. */
  CompletableFuture<RangeResult> first(Bytes name) {
    return client
        .range(
            KeyRange.prefix(prefix(name)),
            RangeOptions.DEFAULT
                .sortedBy(SortTarget.CREATE, SortOrder.ASCENDING)
                .withKeysOnly()
                .withoutCount()
                .withLimit(1))
        .thenCompose(this::withValue);
  }

  /** A sorted range must fit into one page, and a value may be larger than that. */
  private CompletableFuture<RangeResult> withValue(RangeResult found) {
    if (found.kvs().isEmpty()) {
      return CompletableFuture.completedFuture(found);
    }
    return client
        .range(KeyRange.single(found.kvs().get(0).key()), RangeOptions.DEFAULT.at(found.revision()))
        .thenApply(read -> new RangeResult(found.revision(), read.kvs(), found.more(), 0));
  }

  /** Deletes a place, but not a later one with the same key. */
  CompletableFuture<TxnResult> leave(Bytes key, long created) {
    return commit(client
        .txn()
        .when(Compare.createRevision(key, Compare.Relation.EQUAL, created))
        .then(TxnOp.delete(KeyRange.single(key), DeleteOptions.DEFAULT)));
  }

  /** Changes the value of a place, if it still exists. */
  CompletableFuture<TxnResult> change(Bytes key, long created, long lease, Bytes value) {
    return commit(client
        .txn()
        .when(Compare.createRevision(key, Compare.Relation.EQUAL, created))
        .then(TxnOp.put(key, value, PutOptions.DEFAULT.withLease(lease))));
  }

  private CompletableFuture<TxnResult> commit(TxnBuilder<?> txn) {
    return client.execute(new TxnOp.Nested(txn.build()), caller.options());
  }
}
