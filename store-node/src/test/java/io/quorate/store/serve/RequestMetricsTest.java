package io.quorate.store.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.proto.OperationStats;
import io.quorate.proto.Request;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RequestMetricsTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final RequestMetrics metrics = new RequestMetrics(registry, 0);

  @Test
  void theSummaryHasPercentilesAndErrorsOfTheLastMinute() {
    for (int millis = 1; millis <= 100; millis++) {
      metrics.record(Request.BodyCase.PUT, millis > 97 ? "NOT_LEADER" : "OK", millis * MILLISECOND);
    }
    OperationStats puts = metrics.recent(5 * SECOND).getOperations(0);
    assertThat(puts.getCount()).isEqualTo(100);
    assertThat(puts.getFailuresMap()).isEqualTo(Map.of("NOT_LEADER", 3L));
    assertThat(puts.getP50Micros()).isBetween(50_000L, 53_000L);
    assertThat(puts.getP99Micros()).isBetween(99_000L, 105_000L);
    for (long at = 10; at <= 60; at += 5) {
      assertThat(metrics.recent(at * SECOND).getOperationsList()).containsExactly(puts);
    }
    assertThat(metrics.recent(65 * SECOND).getOperationsList()).isEmpty();
    assertThat(registry.scrape())
        .contains(
            "quorate_store_request_duration_seconds_bucket{operation=\"put\",result=\"OK\",le=\"0.01\"} 10");
  }
}
