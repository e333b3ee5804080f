package io.quorate.region.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.Futures;
import io.quorate.model.RegionError;
import io.quorate.model.RequestKind;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.LogException;
import io.quorate.region.wire.Responses;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the responses that callers of one replica still wait for. {@link #close} completes all of
 * them, wherever the requests are: in a queue, on a reader thread, or in a task that the closed
 * mailbox dropped. Thread-safe.
 */
final class PendingResponses {
  private static final String CLOSED = "the replica was closed";

  /**
   * A pending response. It is a node of the list, which costs less for each request than an entry
   * of a set.
   */
  private abstract static class Pending {
    // Guarded by the tracker.
    @Nullable
    Pending newer;

    @Nullable
    Pending older;

    boolean removed;

    /** Has no effect on a completed response. */
    abstract void end(String reason);
  }

  private final Consumer<Runnable> mailbox;
  private volatile boolean closed;

  @GuardedBy("this")
  private @Nullable Pending newest;

  /**
   * Creates an empty tracker.
   *
   * @param mailbox runs a task, or drops it once the replica is closed
   */
  PendingResponses(Consumer<Runnable> mailbox) {
    this.mailbox = mailbox;
  }

  /**
   * Wraps the sink so that it receives exactly one response: that of the request, or an error from
   * {@link #close}.
   */
  Consumer<Response> sink(Request request, Consumer<Response> sink) {
    return add(new PendingResponse(request, sink));
  }

  /**
   * Runs a task on the mailbox. The task completes the future, at once or later. If the replica
   * closes first, the future fails with a {@link LogException} of kind INDETERMINATE.
   */
  <T> CompletableFuture<T> run(Consumer<CompletableFuture<T>> task) {
    CompletableFuture<T> future = new CompletableFuture<>();
    mailbox.accept(() -> task.accept(future));
    Pending open = add(new Pending() {
      @Override
      void end(String reason) {
        future.completeExceptionally(new LogException(LogException.Kind.INDETERMINATE, reason));
      }
    });
    Futures.onComplete(future, (value, failure) -> remove(open));
    return future;
  }

  private <P extends Pending> P add(P open) {
    link(open);
    if (closed) {
      // The closing thread may already have copied the list.
      open.end(CLOSED);
    }
    return open;
  }

  private synchronized void link(Pending open) {
    open.older = newest;
    if (newest != null) {
      newest.newer = open;
    }
    newest = open;
  }

  /** Returns false if the response was removed before. */
  private synchronized boolean remove(Pending open) {
    if (open.removed) {
      return false;
    }
    if (open.older != null) {
      open.older.newer = open.newer;
    }
    if (open.newer == null) {
      newest = open.older;
    } else {
      open.newer.older = open.older;
    }
    open.older = null;
    open.newer = null;
    open.removed = true;
    return true;
  }

  private synchronized List<Pending> all() {
    List<Pending> all = new ArrayList<>();
    for (Pending open = newest; open != null; open = open.older) {
      all.add(open);
    }
    return all;
  }

  /** Ends all pending responses, and every response that is added later. */
  void close() {
    closed = true;
    endAll(CLOSED);
  }

  /** Ends the responses that are pending now. Their requests may still take effect. */
  void endAll(String reason) {
    all().forEach(open -> open.end(reason));
  }

  /** Response of one request. Removal from the list decides which of two responses is sent. */
  private final class PendingResponse extends Pending implements Consumer<Response> {
    private final Request request;
    private final Consumer<Response> sink;

    PendingResponse(Request request, Consumer<Response> sink) {
      this.request = request;
      this.sink = sink;
    }

    @Override
    public void accept(Response response) {
      if (remove(this)) {
        sink.accept(response);
      }
    }

    @Override
    void end(String reason) {
      // A read has changed nothing. Any other request may have reached the log.
      RegionError error = RequestKind.of(request).path() == RequestKind.Path.READ
          ? new RegionError.Unavailable(reason)
          : new RegionError.Indeterminate(reason);
      accept(Responses.of(error).setRequestId(request.getRequestId()).build());
    }
  }
}
