package io.quorate.region.serve;

import io.quorate.model.RegionError;
import io.quorate.model.RequestKind;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.LogException;
import io.quorate.region.wire.Responses;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Tracks the responses that callers of one replica still wait for. {@link #close} completes all of them, wherever the
 * requests are: in a queue, on a reader thread, or in a task that the closed mailbox dropped. Thread-safe.
 */
final class PendingResponses {
  private static final String CLOSED = "the replica was closed";

  /** A pending response. Ending a completed one has no effect. */
  private interface Pending {
    void end(String reason);
  }

  private final Set<Pending> pending = ConcurrentHashMap.newKeySet();
  private final Consumer<Runnable> mailbox;
  private volatile boolean closed;

  /**
   * Creates an empty tracker.
   *
   * @param mailbox runs a task, or drops it once the replica is closed
   */
  PendingResponses(Consumer<Runnable> mailbox) {
    this.mailbox = mailbox;
  }

  /** Wraps the sink so that it receives exactly one response: that of the request, or an error from {@link #close}. */
  Consumer<Response> sink(Request request, Consumer<Response> sink) {
    return add(new PendingResponse(request, sink));
  }

  /**
   * Runs a task on the mailbox. The task completes the future, at once or later. If the replica closes first, the
   * future fails with a {@link LogException} of kind INDETERMINATE.
   */
  <T> CompletableFuture<T> run(Consumer<CompletableFuture<T>> task) {
    CompletableFuture<T> future = new CompletableFuture<>();
    mailbox.accept(() -> task.accept(future));
    Pending open = add(reason ->
        future.completeExceptionally(new LogException(LogException.Kind.INDETERMINATE, reason)));
    var unused = future.whenComplete((value, failure) -> pending.remove(open));
    return future;
  }

  private <P extends Pending> P add(P open) {
    pending.add(open);
    if (closed) {
      // The closing thread may already have copied the set.
      open.end(CLOSED);
    }
    return open;
  }

  /** Ends all pending responses, and every response that is added later. */
  void close() {
    closed = true;
    endAll(CLOSED);
  }

  /** Ends the responses that are pending now. Their requests may still take effect. */
  void endAll(String reason) {
    List.copyOf(pending).forEach(open -> open.end(reason));
  }

  /** Response of one request. Removal from the tracker's set decides which of two responses is sent. */
  private final class PendingResponse implements Pending, Consumer<Response> {
    private final Request request;
    private final Consumer<Response> sink;

    PendingResponse(Request request, Consumer<Response> sink) {
      this.request = request;
      this.sink = sink;
    }

    @Override
    public void accept(Response response) {
      if (pending.remove(this)) {
        sink.accept(response);
      }
    }

    @Override
    public void end(String reason) {
      // A read has changed nothing. Any other request may have reached the log.
      RegionError error = RequestKind.of(request).path() == RequestKind.Path.READ
          ? new RegionError.Unavailable(reason)
          : new RegionError.Indeterminate(reason);
      accept(Responses.of(error).setRequestId(request.getRequestId()).build());
    }
  }
}
