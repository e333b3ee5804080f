package io.quorate.client;

import io.quorate.api.Api;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;

/** How one operation is executed. Start from {@link #DEFAULT} and change what is needed. Immutable. */
@Api
public final class RequestOptions {
  public static final RequestOptions DEFAULT =
      new RequestOptions(Optional.empty(), Optional.empty(), /* background= */ false);

  /** For a thread that waits for the result: an I/O thread wakes it directly. */
  static final RequestOptions INLINE = DEFAULT.withExecutor(Runnable::run);

  private final Optional<Duration> timeout;
  private final Optional<Executor> executor;
  private final boolean background;

  private RequestOptions(
      Optional<Duration> timeout, Optional<Executor> executor, boolean background) {
    this.background = background;
    this.timeout = timeout;
    this.executor = executor;
  }

  /** Sets the timeout of all attempts together. A timeout in the operation's own options has precedence. */
  public RequestOptions withTimeout(Duration whole) {
    return new RequestOptions(Optional.of(whole), executor, background);
  }

  RequestOptions withTimeout(Optional<Duration> whole) {
    return new RequestOptions(whole, executor, background);
  }

  /**
   * Sets the executor that completes the future, and that runs the function of a transaction. With {@code Runnable::run} that
   * is an I/O thread, which must never block.
   */
  public RequestOptions withExecutor(Executor callbacks) {
    return new RequestOptions(timeout, Optional.of(callbacks), background);
  }

  /**
   * Lets a page of a range yield to other requests. Other operations ignore it.
   *
   * @hidden
   */
  public RequestOptions inBackground() {
    return new RequestOptions(timeout, executor, /* background= */ true);
  }

  /**
   * Returns whether a page yields to other requests.
   *
   * @hidden
   */
  public boolean isBackground() {
    return background;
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
