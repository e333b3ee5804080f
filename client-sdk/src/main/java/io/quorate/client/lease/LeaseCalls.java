package io.quorate.client.lease;

import io.quorate.api.Internal;
import io.quorate.client.Authorization;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestKind;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to regions for the classes of this package. Implemented by the client that owns
 * them. Thread-safe, never blocks.
 *
 * @hidden
 */
@Internal
public interface LeaseCalls {
  /**
   * One request with the conversion of its response.
   *
   * @param key key that selects the region
   * @param span range of all keys involved; null if {@code key} is the only one
   * @param writes whether the request is not idempotent
   * @param sizeBytes estimated size of the request
   * @param fill sets the body of the request
   * @param expectedBody expected type of the response body
   * @param result extracts the result from the response
   */
  record LeaseCall<T>(
      RequestKind kind,
      Bytes key,
      @Nullable KeyRange span,
      boolean writes,
      int sizeBytes,
      Consumer<Request.Builder> fill,
      Response.BodyCase expectedBody,
      Function<Response, T> result) {}

  /** Sends a request. The future may complete on an I/O thread, at the latest after the timeout. */
  <T> CompletableFuture<T> call(LeaseCall<T> request, Duration timeout);

  /** Returns calls whose writes must keep passing a gateway's permission check. */
  default LeaseCalls authorizedBy(Authorization authorization) {
    return this;
  }

  /** Splits a range into one part per region, by the current routes. */
  CompletableFuture<List<KeyRange>> parts(KeyRange range, Duration timeout);

  /**
   * Returns an object that identifies the region of the key, by the current routes. It is equal for
   * keys of the same region.
   */
  Object regionOf(Bytes key);

  /** Returns the timeout of a request that sets none. */
  Duration timeout();

  /** Returns a future that completes after the delay, or fails if the client is closed first. */
  default CompletableFuture<Void> pause(Duration time) {
    return new CompletableFuture<Void>()
        .completeOnTimeout(null, time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Returns the executor for short scheduled tasks. */
  ScheduledExecutorService timers();

  /** Returns the executor for the user's callbacks. */
  Executor callbacks();
}
