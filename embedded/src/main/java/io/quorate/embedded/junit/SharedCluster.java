package io.quorate.embedded.junit;

import io.quorate.api.Internal;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The cluster of one class with {@link WithQuorate}. JUnit and a Spring context use it, and start
 * and end in any order: the first user starts it, and the last one closes it. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class SharedCluster {
  private static final ConcurrentMap<Class<?>, SharedCluster> RUNNING = new ConcurrentHashMap<>();

  private final Class<?> test;
  private final EmbeddedCluster cluster;
  private final String namespace;
  private final AtomicInteger users = new AtomicInteger();

  private SharedCluster(Class<?> test, WithQuorate wanted) {
    this.test = test;
    this.namespace = wanted.namespace();
    EmbeddedCluster.Builder builder =
        EmbeddedCluster.builder().stores(wanted.stores()).splitKeys(wanted.splitKeys());
    this.cluster = (wanted.pds() == 0 ? builder : builder.pds(wanted.pds())).start();
    try {
      if (!namespace.isEmpty()) {
        cluster.client().namespaces().create(namespace).join();
      }
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** Returns the cluster of a class. Each call needs one {@link #release}. Blocks. */
  public static SharedCluster acquire(Class<?> test, WithQuorate wanted) {
    // A lock for each class, so that classes start their clusters in parallel.
    synchronized (test) {
      SharedCluster shared = RUNNING.get(test);
      if (shared == null) {
        shared = new SharedCluster(test, wanted);
        RUNNING.put(test, shared);
      }
      shared.users.incrementAndGet();
      return shared;
    }
  }

  public EmbeddedCluster cluster() {
    return cluster;
  }

  QuorateClient client() {
    return namespace.isEmpty() ? cluster.client() : cluster.client().namespace(namespace);
  }

  public void release() {
    synchronized (test) {
      if (users.decrementAndGet() == 0) {
        RUNNING.remove(test);
        cluster.close();
      }
    }
  }
}
