package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.call.Priority;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * How one operation is executed. Start from {@link #DEFAULT} and change what is needed. Immutable.
 */
@Api
public final class RequestOptions {
  public static final RequestOptions DEFAULT =
      new RequestOptions(Optional.empty(), Optional.empty(), Priority.NORMAL, RequestContext.USER);

  /** For a thread that waits for the result: an I/O thread wakes it directly. */
  static final RequestOptions INLINE = DEFAULT.withExecutor((WaitingCaller) Runnable::run);

  private final Optional<Duration> timeout;
  private final Optional<Executor> executor;
  private final Priority priority;
  private final RequestContext context;

  private RequestOptions(
      Optional<Duration> timeout,
      Optional<Executor> executor,
      Priority priority,
      RequestContext context) {
    this.context = context;
    this.priority = priority;
    this.timeout = timeout;
    this.executor = executor;
  }

  /**
   * Sets the timeout of all attempts together. A timeout in the operation's own options has
   * precedence.
   */
  public RequestOptions withTimeout(Duration whole) {
    return new RequestOptions(Optional.of(whole), executor, priority, context);
  }

  RequestOptions withTimeout(Optional<Duration> whole) {
    return new RequestOptions(whole, executor, priority, context);
  }

  /**
   * Sets the executor that completes the future, and that runs the function of a transaction. The
   * client's callback threads run the tasks that it rejects or would run on the calling thread.
   */
  public RequestOptions withExecutor(Executor callbacks) {
    return new RequestOptions(timeout, Optional.of(callbacks), priority, context.inlined());
  }

  RequestOptions withPriority(Priority ofPages) {
    return new RequestOptions(timeout, executor, ofPages, context);
  }

  RequestOptions withContext(RequestContext caller) {
    return new RequestOptions(timeout, executor, priority, caller);
  }

  /**
   * Returns the context of the caller.
   *
   * @hidden
   */
  public RequestContext context() {
    return context;
  }

  /**
   * Returns the priority of a page of a range. Other operations ignore it.
   *
   * @hidden
   */
  public Priority priority() {
    return priority;
  }

  /** Returns the timeout; absent: the client's request timeout. */
  public Optional<Duration> timeout() {
    return timeout;
  }

  /** Returns the executor; absent: the client's callback threads. */
  public Optional<Executor> executor() {
    return executor;
  }
}
