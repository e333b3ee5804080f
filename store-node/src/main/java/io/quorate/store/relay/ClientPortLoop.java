package io.quorate.store.relay;

import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.proto.StoreStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds the client ports of other stores that neither clients nor this store reach, so that PD
 * moves their leaders away. It probes a port only after a client has asked this store for a path to
 * it. Owner: {@code StoreNode}. Has its own thread. Thread-safe; never blocks.
 */
public final class ClientPortLoop implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final int SUSPECTS_MAX = 16;

  private final Map<String, SuspectPort> suspects = new ConcurrentHashMap<>();
  private final TaskScheduler thread = new TaskScheduler("store-client-ports");

  /** The addresses whose probes are in progress. */
  private final Set<String> probed = ConcurrentHashMap.newKeySet();

  /**
   * Starts the probes.
   *
   * @param others returns the client addresses of the other stores
   * @param probe returns whether an address responds; the future never fails
   */
  public void start(
      Supplier<List<String>> others, Function<String, CompletableFuture<Boolean>> probe) {
    thread
        .task("check of client ports", () -> {
          if (!suspects.isEmpty()) {
            check(others.get(), probe);
          }
        })
        .every(PERIOD);
  }

  /** Records that a client seeks a path to the address. */
  public void suspect(String address) {
    long now = System.nanoTime();
    if (suspects.size() < SUSPECTS_MAX || suspects.containsKey(address)) {
      suspects.merge(
          address, SuspectPort.requestedAt(now), (known, any) -> known.afterRequest(now));
    }
  }

  /** Tells PD the closed ports. */
  public void addTo(StoreStats.Builder stats) {
    suspects.forEach((address, port) -> {
      if (port.isClosed()) {
        stats.addClosedClientAddresses(address);
      }
    });
  }

  private void check(List<String> others, Function<String, CompletableFuture<Boolean>> probe) {
    long now = System.nanoTime();
    suspects.keySet().retainAll(others);
    suspects.values().removeIf(port -> port.isExpired(now));
    List<String> third = new ArrayList<>(others);
    third.removeAll(suspects.keySet());
    Collections.shuffle(third);
    suspects.forEach((address, port) -> {
      if (probed.add(address)) {
        CompletableFuture<Boolean> another = port.routed() || third.isEmpty()
            ? CompletableFuture.completedFuture(false)
            : probe.apply(third.get(0));
        Futures.ignore(probe.apply(address).thenAcceptBoth(another, (responds, routed) -> {
          suspects.computeIfPresent(
              address, (any, known) -> responds ? null : known.afterFailure(routed));
          probed.remove(address);
        }));
      }
    });
  }

  @Override
  public void close() {
    thread.interrupt(Duration.ofSeconds(5));
  }
}
