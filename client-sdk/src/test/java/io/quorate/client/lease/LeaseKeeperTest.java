package io.quorate.client.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.LeaseKeepAliveResponse;
import io.quorate.proto.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaseKeeperTest {
  private static final Grant GRANT = new Grant(7, 1);
  private static final Duration TTL = Duration.ofHours(1);

  private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
  private final CompletableFuture<Long> sentAt = new CompletableFuture<>();
  private final CompletableFuture<Response> response = new CompletableFuture<>();
  private final LeaseKeeper keeper = new LeaseKeeper(new LeaseCalls() {
    @Override
    public <T> CompletableFuture<T> call(LeaseCall<T> request, Duration timeout) {
      sentAt.complete(System.nanoTime());
      return response.thenApply(request.result());
    }

    @Override
    public CompletableFuture<List<KeyRange>> parts(KeyRange range, Duration timeout) {
      return CompletableFuture.completedFuture(List.of(range));
    }

    @Override
    public Object regionOf(Bytes key) {
      return 1;
    }

    @Override
    public Duration timeout() {
      return TTL;
    }

    @Override
    public ScheduledExecutorService timers() {
      return timers;
    }

    @Override
    public Executor callbacks() {
      return Runnable::run;
    }
  });

  @AfterEach
  void close() {
    keeper.close();
    timers.shutdownNow();
  }

  /**
   * The region may have renewed the lease right after the request was sent. A lock would otherwise
   * be trusted for too long.
   */
  @Test
  void aLateResponseProvesTheLeaseOnlyFromWhenItsRequestWasSent() {
    long half = TTL.toNanos() / 2;
    Futures.ignore(keeper.keep(GRANT, TTL.toSeconds(), System.nanoTime() - half));
    long sent = sentAt.join();
    await().until(() -> System.nanoTime() - sent > Duration.ofMillis(100).toNanos());

    response.complete(Response.newBuilder()
        .setLeaseKeepAlive(LeaseKeepAliveResponse.newBuilder().addTtls(TTL.toSeconds()))
        .build());

    await().until(() -> keeper.provenNanos(GRANT) > half);
    long elapsed = System.nanoTime() - sent;
    assertThat(keeper.provenNanos(GRANT)).isLessThanOrEqualTo(TTL.toNanos() - elapsed);
  }
}
