package io.quorate.embedded.cost;

import static io.quorate.embedded.cost.Dataset.VALUE;
import static io.quorate.embedded.cost.Dataset.key;
import static io.quorate.embedded.cost.Growth.CALLERS;
import static io.quorate.embedded.cost.Growth.DELETED_KEYS;
import static io.quorate.embedded.cost.Growth.KEYS;

import io.quorate.client.lease.Session;
import io.quorate.client.recipe.Barrier;
import io.quorate.client.recipe.CachedPrefix;
import io.quorate.client.recipe.Election;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.FairReadWriteLock;
import io.quorate.client.recipe.Held;
import io.quorate.client.recipe.RateLimiter;
import io.quorate.client.recipe.Semaphore;
import io.quorate.client.recipe.ServiceRegistry;
import io.quorate.client.recipe.TypedCache;
import io.quorate.client.recipe.TypedQueue;
import io.quorate.client.typed.Codecs;
import io.quorate.embedded.cost.Workload.Action;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The recipes. Their keys are a backlog or other members, and their deleted keys come from earlier
 * uses.
 */
final class RecipeWorkloads {
  private static final int BASE_KEYS = 2;

  private RecipeWorkloads() {}

  static Stream<Workload> all() {
    return Stream.of(locks(), queues(), others()).flatMap(group -> group);
  }

  private static Stream<Workload> locks() {
    return Stream.of(
            used(
                "FairLock",
                data -> holding(data, new FairLock(data.client, data.newKey())::acquire)),
            used(
                "FairReadWriteLock read",
                data -> holding(data, new FairReadWriteLock(data.client, data.newKey())::read)),
            used(
                "FairReadWriteLock write",
                data -> holding(data, new FairReadWriteLock(data.client, data.newKey())::write)),
            used(
                "Semaphore",
                data -> holding(data, new Semaphore(data.client, data.newKey(), 2)::acquire)),
            used("Election", data -> {
              Election election = new Election(data.client, data.newKey());
              Session session = data.session();
              return () -> {
                try (Held leadership = election.campaign(session, VALUE).join()) {
                  election.proclaim(leadership, VALUE).join();
                  election.leader().join();
                }
              };
            }),
            used("FairLock with a session for each use", data -> {
                  FairLock lock = new FairLock(data.client, data.newKey());
                  return () -> {
                    Session session = data.kv.leases().session(3600);
                    lock.acquire(session).join().close();
                    session.end().join();
                  };
                })
                .growsWith(DELETED_KEYS, OperationWorkloads.TOMBSTONES))
        .map(workload -> workload.growsWith(
            CALLERS, "a waiter reads all waiters to find those ahead of it, as in etcd"));
  }

  private static Action holding(Dataset data, Function<Session, CompletableFuture<Held>> acquire) {
    Session session = data.session();
    return () -> acquire.apply(session).join().close();
  }

  private static Stream<Workload> queues() {
    return Stream.of(
        used("WorkQueue behind a TypedQueue", data -> {
          TypedQueue<Long> queue = queueWithBacklog(data);
          Session session = data.session();
          return () -> {
            queue.put(1L).join();
            queue.take(session).join().done().join();
          };
        }),
        Workload.prepared("WorkQueue size", data -> {
              TypedQueue<Long> queue = queueWithBacklog(data);
              return () -> queue.size().join();
            })
            .growsWith(KEYS, "only their keys tell items from claims")
            .growsWith(DELETED_KEYS, OperationWorkloads.TOMBSTONES));
  }

  private static TypedQueue<Long> queueWithBacklog(Dataset data) {
    TypedQueue<Long> queue = new TypedQueue<>(data.client, data.newKey(), Codecs.LONG);
    populate(data, () -> queue.put(1L));
    return queue;
  }

  private static Stream<Workload> others() {
    return Stream.of(
        used("Barrier", data -> {
          Barrier barrier = new Barrier(data.client, data.newKey());
          return () -> {
            barrier.shut().join();
            barrier.open().join();
            barrier.pass().join();
          };
        }),
        Workload.prepared("RateLimiter", data -> {
          RateLimiter limiter =
              new RateLimiter(data.client, data.newKey(), 1_000_000, Duration.ofHours(1));
          populate(data, () -> limiter.tryAcquire(data.newKey()));
          return () -> {
            limiter.tryAcquire(VALUE).join();
            limiter.resetsIn(VALUE).join();
          };
        }),
        used("ServiceRegistry", data -> {
          ServiceRegistry registry = new ServiceRegistry(data.client, data.newKey());
          Session session = data.session();
          AtomicLong instances = new AtomicLong();
          Supplier<CompletableFuture<Held>> register =
              () -> registry.register(session, "web", "i" + instances.incrementAndGet(), VALUE);
          populate(data, register);
          data.closeLater(registry.instances("web", view -> {}).join());
          return () -> {
            try (Held instance = register.get().join()) {
              registry.update(instance, VALUE).join();
            }
          };
        }),
        Workload.prepared("CachedPrefix behind a TypedCache", data -> {
          TypedCache<String, Long> cache =
              data.closeLater(TypedCache.open(data.view, CachedPrefix.Limits.DEFAULT, view -> {})
                  .join());
          return () -> {
            data.kv.put(key(80), VALUE);
            cache.sync().join();
            cache.get(Dataset.name(80));
          };
        }));
  }

  private static void populate(Dataset data, Supplier<? extends CompletableFuture<?>> add) {
    Stream.generate(add)
        .limit((long) BASE_KEYS * data.growth.factorOf(KEYS))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Returns a workload that has run before it is measured, and has left its deleted keys. */
  private static Workload used(String name, Workload.Setup setup) {
    return Workload.prepared(name, data -> {
      Action action = setup.on(data);
      for (int i = 0; i < data.growth.factorOf(DELETED_KEYS); i++) {
        action.run();
      }
      return action;
    });
  }
}
