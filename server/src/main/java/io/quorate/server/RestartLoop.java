package io.quorate.server;

import io.quorate.client.transport.IoThreads;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.NotAdmitted;
import io.quorate.proto.ServerDescription;
import io.quorate.server.RestartRule.Step;
import io.quorate.store.StoreStartException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the comparisons of a {@link ServerStart} until PD's leader has admitted the server. Owned
 * by the thread that starts the server; has a thread of its own after {@link #watch}.
 */
final class RestartLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RestartLoop.class);
  private static final Duration PAUSE = Duration.ofMillis(500);

  /**
   * Volumes without writes between their snapshots all continue if they start within this time of
   * each other. A later one is checked like any other, and may have to stay out.
   */
  private static final Duration START_WINDOW = Duration.ofSeconds(5);

  private static final int ROUNDS_PER_LOG = 10;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final ServerStart start;
  private final IoThreads loop = new IoThreads(1, "discovery");
  private final ServerQueries queries;
  private final TaskScheduler thread = new TaskScheduler("server-restart");

  /** @param start its description must already be served on the peer port */
  RestartLoop(ServerConfig config, ServerStart start) {
    this.start = start;
    this.queries = new ServerQueries(config, loop);
  }

  /**
   * Returns when the PD member may start.
   *
   * @param reportDivergence tells PD's leader that this server has another history, and returns
   *     whether that has succeeded
   * @throws StoreStartException if the server is refused
   */
  void awaitStart(BooleanSupplier reportDivergence) {
    String logged = "";
    boolean reported = false;
    long began = System.nanoTime();
    for (int round = 0; !Thread.currentThread().isInterrupted(); round++) {
      Step step = start.check(this::describe, System.nanoTime() - began < START_WINDOW.toNanos());
      if (step instanceof Step.Start) {
        return;
      } else if (step instanceof Step.Refuse refuse) {
        throw StoreStartException.of(refuse.cause().notAdmitted());
      } else if (step instanceof Step.Wait wait) {
        if (round % ROUNDS_PER_LOG == 0 || !wait.reason().equals(logged)) {
          logged = wait.reason();
          LOG.info("waiting to start: cause={}", logged);
          reported = reported || (wait.isForOtherHistory() && reportDivergence.getAsBoolean());
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      } else if (step instanceof Step.Listen) {
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
    throw new StoreStartException("interrupted while waiting for the cluster");
  }

  /**
   * Repeats the check until it is closed, since other servers may start later.
   *
   * @param onRefusal receives the reason if the server must stop after all
   * @param onDoubt must stop the PD member, and begin the start again
   */
  void watch(Consumer<NotAdmitted> onRefusal, Runnable onDoubt) {
    thread
        .task("check of the server's directory", () -> {
          Step step = start.recheck(this::describe);
          if (step instanceof Step.Refuse refuse) {
            onRefusal.accept(refuse.cause().notAdmitted());
          } else if (!(step instanceof Step.Start)) {
            onDoubt.run();
          }
        })
        .every(PAUSE);
  }

  private Map<String, ServerDescription> describe(Set<String> addresses) {
    return queries.responses(queries.describe(addresses));
  }

  @Override
  public void close() {
    thread.interrupt(STOP_TIMEOUT);
    queries.close();
    loop.close();
  }
}
