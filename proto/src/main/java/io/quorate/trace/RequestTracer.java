package io.quorate.trace;

import io.quorate.api.Api;
import org.jspecify.annotations.Nullable;

/** Makes spans of requests. Thread-safe; never blocks. */
@Api
public interface RequestTracer {
  /** Makes none. */
  RequestTracer NONE = (side, operation, parent) -> Span.NONE;

  /** Which end of a call a span describes. */
  enum Side {
    CLIENT,
    SERVER
  }

  /**
   * Begins a span.
   *
   * @param operation name of the span
   * @param parent W3C traceparent that came with the request; empty: the span of the calling thread
   *     is the parent, if there is one
   */
  Span begin(Side side, String operation, String parent);

  /** Returns the W3C traceparent of the calling thread's span; empty if it has none. */
  default String current() {
    return "";
  }

  /** A span in progress. Thread-safe. */
  interface Span {
    /** Records nothing. */
    Span NONE = new Span() {
      @Override
      public String traceparent() {
        return "";
      }

      @Override
      public void run(Runnable task) {
        task.run();
      }

      @Override
      public void end(@Nullable String failure) {}
    };

    /** W3C traceparent for requests that belong to the span; empty if nothing is recorded. */
    String traceparent();

    /** Runs a task whose spans have this one as parent. */
    void run(Runnable task);

    /**
     * Ends the span.
     *
     * @param failure null: it succeeded
     */
    void end(@Nullable String failure);
  }
}
