package io.quorate.client.trace;

import io.quorate.api.Internal;
import io.quorate.trace.RequestTracer;

/**
 * The tracer of a process that does not depend on OpenTelemetry. Stateless.
 *
 * @hidden
 */
@Internal
public final class ConfiguredTracer {
  private ConfiguredTracer() {}

  /**
   * What OpenTelemetry is configured for in this process; makes no spans if that is nothing, or if
   * its API is not there.
   */
  public static RequestTracer get() {
    try {
      return OpenTelemetryTracer.global();
    } catch (NoClassDefFoundError e) {
      return RequestTracer.NONE;
    }
  }
}
