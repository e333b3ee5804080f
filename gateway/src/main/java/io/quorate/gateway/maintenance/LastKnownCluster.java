package io.quorate.gateway.maintenance;

import io.quorate.api.Internal;
import io.quorate.concurrent.Futures;
import io.quorate.proto.ServerMember;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Answers questions about the members from what the process last knew, while PD has no leader.
 * Operators need these answers most then. Owned by a gateway. Thread-safe; never blocks.
 *
 * @hidden
 */
@Internal
public final class LastKnownCluster {
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS);

  /**
   * What a process knows without PD.
   *
   * @param members empty if it does not know them
   * @param fileBytes size of its own store
   * @param liveBytes the same without what waits for deletion
   */
  public record State(List<ServerMember> members, long fileBytes, long liveBytes) {}

  private volatile Supplier<Optional<State>> withoutLeader = Optional::empty;

  /**
   * Sets the source of the state, which returns nothing while PD's leader responds to the process
   */
  public void follow(Supplier<Optional<State>> state) {
    withoutLeader = state;
  }

  /**
   * Returns the response that PD has contributed to, or the local one as soon as PD's leader counts
   * as lost.
   */
  <T> CompletableFuture<T> orLocal(
      CompletableFuture<T> fromLeader, Function<State, Optional<T>> local) {
    CompletableFuture<T> response = new CompletableFuture<>();
    Supplier<Optional<T>> fallback = () -> withoutLeader.get().flatMap(local);
    Futures.onComplete(fromLeader, (value, failure) -> {
      if (failure == null) {
        response.complete(value);
      } else {
        fallback
            .get()
            .ifPresentOrElse(response::complete, () -> response.completeExceptionally(failure));
      }
    });
    poll(response, fallback);
    return response;
  }

  /** Ends at the latest with the timeout of the request to PD. */
  private static <T> void poll(CompletableFuture<T> response, Supplier<Optional<T>> fallback) {
    AFTER_PAUSE.execute(() -> {
      if (!response.isDone()) {
        fallback.get().ifPresentOrElse(response::complete, () -> poll(response, fallback));
      }
    });
  }
}
