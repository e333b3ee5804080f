package io.quorate.store;

import io.quorate.api.Api;
import io.quorate.trace.RequestTracer;
import java.time.Duration;

/**
 * What a store logs and traces of its requests.
 *
 * @param slow requests that take longer are logged; zero: none
 * @param writes whether each write is logged with its user
 * @param tracer makes a span of each request that its client traces
 */
@Api
public record RequestLogConfig(Duration slow, boolean writes, RequestTracer tracer) {
  public RequestLogConfig {
    if (slow.isNegative()) {
      throw new IllegalArgumentException(
          "--slow-log must not be negative: use 0s to disable the log");
    }
  }

  public static RequestLogConfig defaults() {
    return new RequestLogConfig(Duration.ofSeconds(1), false, RequestTracer.NONE);
  }
}
