package io.quorate.lab.network;

import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes to every region and keeps a short lease alive at each server, and counts what goes wrong.
 * Used once. Blocks.
 */
final class Endurance {
  private static final long LEASE_SECONDS = 5;
  private static final Duration KEEP_ALIVE_PAUSE = Duration.ofSeconds(1);

  private final LongAdder requests = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final LongAdder lostLeases = new LongAdder();

  /** @param elections number of new terms of PD and of the regions */
  record Result(long requests, long failed, long lostLeases, long elections) {}

  Result run(DistantServers servers, Leaders leaders, Duration time) {
    long terms = leaders.terms();
    long end = System.nanoTime() + time.toNanos();
    List<CompletableFuture<Void>> clients = IntStream.range(0, DistantServers.COUNT)
        .mapToObj(servers::at)
        .flatMap(
            server -> Stream.<Runnable>of(() -> write(server, end), () -> keepAlive(server, end)))
        .map(client -> CompletableFuture.runAsync(client, task -> new Thread(task).start()))
        .toList();
    clients.forEach(CompletableFuture::join);
    return new Result(requests.sum(), failed.sum(), lostLeases.sum(), leaders.terms() - terms);
  }

  private void write(EtcdStore server, long endNanos) {
    while (System.nanoTime() - endNanos < 0) {
      RoundTrips.PREFIXES.forEach(
          prefix -> attempt(() -> RoundTrips.put(server, prefix + "a") > 0));
    }
  }

  private void keepAlive(EtcdStore server, long endNanos) {
    long lease = server.grant(LEASE_SECONDS).join();
    while (System.nanoTime() - endNanos < 0) {
      if (!attempt(() -> server.keepAlive(lease).join())) {
        lostLeases.increment();
        return;
      }
      Waits.pause(KEEP_ALIVE_PAUSE);
    }
  }

  /** Returns the response; true if there is none. */
  private boolean attempt(BooleanSupplier request) {
    requests.increment();
    try {
      return request.getAsBoolean();
    } catch (CompletionException e) {
      failed.increment();
      return true;
    }
  }
}
