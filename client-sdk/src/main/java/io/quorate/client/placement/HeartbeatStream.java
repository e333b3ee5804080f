package io.quorate.client.placement;

import io.quorate.api.Internal;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.PlacementServiceGrpc;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Sends a store's heartbeats to the PD leader. PD responds to each of them. Without responses the
 * stream searches for the leader again, since this PD may hang while another one leads. Owned by
 * the store. Sending is thread-safe. The listener is called on the placement client's loop.
 *
 * @hidden
 */
@Internal
public final class HeartbeatStream implements AutoCloseable {
  private static final int CHECKS = 8;

  private final LeaderFinder finder;
  private final ScheduledExecutorService loop;
  private final LeaderStream<HeartbeatRequest, HeartbeatResponse> stream;
  private final Duration responseTimeout;
  private final ResponseWait wait = new ResponseWait(CHECKS);
  private @Nullable Future<?> timer;

  HeartbeatStream(
      LeaderFinder finder,
      PlacementClientConfig config,
      ScheduledExecutorService loop,
      Duration responseTimeout,
      HeartbeatListener listener) {
    this.finder = finder;
    this.loop = loop;
    this.responseTimeout = responseTimeout;
    this.stream = new LeaderStream<>(
        finder,
        config,
        loop,
        PlacementServiceGrpc.getHeartbeatMethod(),
        HeartbeatResponse::getError,
        new LeaderStream.Handler<HeartbeatResponse>() {
          @Override
          public void opened() {
            wait.opened();
            listener.opened();
          }

          @Override
          public void received(HeartbeatResponse message) {
            wait.onResponse();
            listener.onResponse(message);
          }

          @Override
          public void ready() {
            // A heartbeat is dropped if the stream is not ready, since the next one contains its
            // information, too.
          }

          @Override
          public void broken(String reason) {
            listener.broken(reason);
          }

          @Override
          public void onUnauthenticated(String reason) {
            listener.disbelieved(reason);
          }
        });
  }

  void start() {
    loop.execute(() -> {
      stream.start();
      long tick = Math.max(1, responseTimeout.toMillis() / CHECKS);
      timer = TaskScheduler.every(
          loop, Duration.ofMillis(tick), "check of the heartbeat stream", this::check);
    });
  }

  private void check() {
    if (stream.isOpen() && wait.isOverAtTick()) {
      stream.restart("no response to a heartbeat within "
          + wait.ticks() * responseTimeout.toMillis() / CHECKS + " ms");
    }
  }

  /**
   * Sends a heartbeat and sets its envelope. If no stream is open, the heartbeat is dropped, and
   * {@link HeartbeatListener#opened} will request a full one.
   */
  public void send(HeartbeatRequest.Builder heartbeat) {
    loop.execute(() -> {
      if (stream.isOpen()) {
        stream.send(heartbeat.setEnvelope(finder.identity().envelope()).build());
        wait.sent();
        stream.awaitResponse();
      }
    });
  }

  @Override
  public void close() {
    loop.execute(() -> {
      Future<?> running = timer;
      if (running != null) {
        running.cancel(false);
      }
      stream.close();
    });
  }
}
