package io.quorate.client.call;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.client.QuorateException;
import io.quorate.client.retry.Decision;
import io.quorate.model.RequestKind;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records the client's metrics: request latency by kind and outcome, retries, retries of writes
 * with an unknown outcome, and route lookups. Thread-safe.
 */
public final class ClientMetrics {
  private final boolean enabled;
  private final Map<RequestKind, Timer> done = new EnumMap<>(RequestKind.class);
  private final Map<RequestKind, Timer> failed = new EnumMap<>(RequestKind.class);
  private final @Nullable Counter retries;
  private final @Nullable Counter writeRetries;

  private final @Nullable Counter lookups;

  public ClientMetrics(Optional<MeterRegistry> registry) {
    enabled = registry.isPresent();
    if (registry.isEmpty()) {
      retries = null;
      writeRetries = null;
      lookups = null;
      return;
    }
    MeterRegistry meters = registry.get();
    for (RequestKind kind : RequestKind.values()) {
      done.put(kind, timer(meters, kind, "done"));
      failed.put(kind, timer(meters, kind, "failed"));
    }
    retries = meters.counter("quorate.client.retries");
    writeRetries = meters.counter("quorate.client.write.retries");
    lookups = meters.counter("quorate.client.route.lookups");
  }

  private static Timer timer(MeterRegistry meters, RequestKind kind, String outcome) {
    return meters.timer("quorate.client.requests", "op", kind.tag(), "outcome", outcome);
  }

  void finished(RequestKind kind, long startNanos, @Nullable QuorateException error) {
    Timer timer = enabled ? (error == null ? done : failed).get(kind) : null;
    if (timer != null) {
      timer.record(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
    }
  }

  /**
   * Counts a failed attempt if it is retried.
   *
   * @param outcomeUnknown whether the attempt was a write that may have been executed
   */
  void decided(Decision decision, boolean outcomeUnknown) {
    if (retries != null && writeRetries != null && decision instanceof Decision.Retry) {
      retries.increment();
      if (outcomeUnknown) {
        writeRetries.increment();
      }
    }
  }

  void lookedUp() {
    if (lookups != null) {
      lookups.increment();
    }
  }
}
