package io.quorate.client.recipe;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.BaseClient;
import io.quorate.client.ClientClosedException;
import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.changes.Outage;
import io.quorate.client.lease.Session;
import io.quorate.client.recipe.ItemClaim.Claimed;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Assigns the items of one queue to the waiting workers of one client, both in their order. It
 * reads forward from a cursor, and one watch shows the items that are put or released behind it. So
 * it passes the tombstones of finished items only once. It ends when it has been idle for a while.
 * Thread-safe.
 */
final class QueueDispatcher implements RangeFollower.State {
  private static final RangeOptions PAGE =
      RangeOptions.DEFAULT.withLimit(100).withKeysOnly().withoutCount();

  private static final int KNOWN_ITEMS_MAX = 1024;
  private static final int ITEMS_PER_CLAIM_MAX = 16;
  private static final long IDLE_MILLIS = 30_000;

  /** The running dispatchers. Applications may create a queue or a view for each call. */
  private static final Map<Id, QueueDispatcher> RUNNING = new ConcurrentHashMap<>();

  private record Id(QuorateClient client, Bytes viewPrefix, QueueKeys queue) {}

  /**
   * One wait for an item.
   *
   * @param result receives a failure; its completion ends the wait
   * @param receiver completes the result, or releases the item if that is too late
   */
  record Worker(
      KvClient client, Session session, CompletableFuture<?> result, Consumer<Claimed> receiver) {}

  private final Id id;
  private final KvClient client;
  private final RangeFollower follower;

  /** The workers without a claim in progress, by the number of their arrival. */
  @GuardedBy("this")
  private final TreeMap<Long, Worker> waiting = new TreeMap<>();

  /** Workers for which the watch has not yet shown all changes from before their arrival. */
  @GuardedBy("this")
  private final Set<Long> syncing = new HashSet<>();

  @GuardedBy("this")
  private FreeItems items;

  /** Above 1 while other clients compete for the first item. */
  @GuardedBy("this")
  private int itemsPerClaim = 1;

  @GuardedBy("this")
  private long arrivals;

  @GuardedBy("this")
  private long departures;

  private QueueDispatcher(Id id, KvClient client) {
    this.id = id;
    this.client = client;
    this.items = new FreeItems(id.queue(), KNOWN_ITEMS_MAX);
    this.follower = new RangeFollower(client, id.queue().range(), this);
  }

  /** Adds a worker to the dispatcher of a queue, and starts that if necessary. */
  static void submit(QueueKeys queue, Worker worker) {
    Id id = new Id(worker.client().base(), worker.client().prefix(), queue);
    boolean accepted = false;
    while (!accepted) {
      accepted = RUNNING
          .computeIfAbsent(id, absent -> new QueueDispatcher(id, worker.client()))
          .accept(worker);
    }
  }

  /** Returns false if this dispatcher has ended. */
  private boolean accept(Worker worker) {
    long number;
    synchronized (this) {
      if (!equals(RUNNING.get(id)) || follower.cause().isPresent()) {
        RUNNING.remove(id, this);
        return false;
      }
      number = arrivals++;
    }
    if (number == 0) {
      endWhenIdle(0);
      follower.load();
    }
    Futures.onComplete(worker.result(), (item, failure) -> remove(number));
    enqueue(number, worker);
    return true;
  }

  private void enqueue(long number, Worker worker) {
    synchronized (this) {
      if (worker.result().isDone()) {
        return;
      }
      waiting.put(number, worker);
      syncing.add(number);
    }
    Futures.onComplete(follower.sync(() -> !worker.result().isDone()), (revision, failure) -> {
      if (failure != null) {
        worker.result().completeExceptionally(Futures.cause(failure));
        return;
      }
      synchronized (this) {
        syncing.remove(number);
      }
      dispatch();
    });
  }

  private void remove(long number) {
    synchronized (this) {
      departures++;
      waiting.remove(number);
      syncing.remove(number);
    }
    dispatch();
  }

  private void dispatch() {
    List<Runnable> requests = new ArrayList<>();
    synchronized (this) {
      while (items.hasNext() && !waiting.isEmpty() && !syncing.contains(waiting.firstKey())) {
        Map.Entry<Long, Worker> first = waiting.pollFirstEntry();
        List<Bytes> keys = items.take(itemsPerClaim);
        requests.add(() -> claim(first.getKey(), first.getValue(), keys));
      }
      if (items.needsPage() && waiting.size() > syncing.size()) {
        FreeItems target = items;
        Bytes from = items.beginPage();
        requests.add(() -> readNextPage(target, from));
      }
    }
    requests.forEach(Runnable::run);
  }

  private void claim(long number, Worker worker, List<Bytes> keys) {
    ItemClaim claim = new ItemClaim(worker.client(), worker.session(), keys);
    Futures.onComplete(IdempotentRetry.start(claim::send), (claimed, failure) -> {
      if (failure != null) {
        onClaimFailed(number, worker, keys, Futures.cause(failure));
        return;
      }
      boolean gotFirst = claimed.isPresent() && claimed.get().item().key().equals(keys.get(0));
      synchronized (this) {
        itemsPerClaim = gotFirst ? Math.max(1, itemsPerClaim - 1) : ITEMS_PER_CLAIM_MAX;
      }
      // The worker may block, and this thread may be the one that delivers the watch's updates.
      claimed.ifPresentOrElse(
          item -> BaseClient.callbacks(client).execute(() -> worker.receiver().accept(item)),
          () -> enqueue(number, worker));
    });
  }

  private void onClaimFailed(long number, Worker worker, List<Bytes> keys, Throwable cause) {
    synchronized (this) {
      items.add(keys.get(0));
      itemsPerClaim = 1;
    }
    if (cause instanceof RefusedException && keys.size() > 1) {
      // The cluster's limits may allow only a smaller transaction.
      enqueue(number, worker);
    } else if (Outage.isTemporary(cause)) {
      IdempotentRetry.pause(client, IdempotentRetry.PAUSE_MILLIS)
          .execute(() -> enqueue(number, worker));
    } else {
      worker
          .result()
          .completeExceptionally(IdempotentRetry.ofSession(cause, ItemClaim.keyOf(keys.get(0))));
    }
    dispatch();
  }

  private void readNextPage(FreeItems target, Bytes from) {
    Futures.onComplete(
        IdempotentRetry.retryWhileTemporary(
            client, () -> readPage(target, from), () -> follower.cause().isEmpty()),
        (revision, failure) -> {
          if (failure == null) {
            dispatch();
          } else {
            follower.fail(Futures.cause(failure));
          }
        });
  }

  private CompletableFuture<Long> readPage(FreeItems target, Bytes from) {
    return client.range(KeyRange.of(from, id.queue().range().end()), PAGE).thenApply(page -> {
      synchronized (this) {
        target.addPage(page);
      }
      return page.revision();
    });
  }

  @Override
  public CompletableFuture<Long> load() {
    FreeItems fresh = new FreeItems(id.queue(), KNOWN_ITEMS_MAX);
    Bytes from = fresh.beginPage();
    synchronized (this) {
      items = fresh;
    }
    return readPage(fresh, from);
  }

  @Override
  public synchronized void apply(WatchUpdate update) {
    items.apply(update.events());
  }

  @Override
  public void onAdvanced() {
    dispatch();
  }

  @Override
  public void onEnd(Throwable cause) {
    RUNNING.remove(id, this);
    List<Worker> failed;
    synchronized (this) {
      failed = List.copyOf(waiting.values());
      waiting.clear();
    }
    failed.forEach(worker ->
        BaseClient.callbacks(client).execute(() -> worker.result().completeExceptionally(cause)));
  }

  /** Ends the watch after a whole period without a worker. */
  private void endWhenIdle(long earlierDepartures) {
    IdempotentRetry.pause(client, IDLE_MILLIS).execute(() -> {
      synchronized (this) {
        if (arrivals > earlierDepartures) {
          endWhenIdle(departures);
          return;
        }
        RUNNING.remove(id, this);
      }
      follower.close(new ClientClosedException("the queue has no workers"));
    });
  }
}
