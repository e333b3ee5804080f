package io.quorate.spring;

import io.quorate.client.QuorateClient;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Up if a region answers a linearizable read. Blocks for 2 s at most. */
final class QuorateHealthIndicator extends AbstractHealthIndicator {
  private final QuorateClient client;

  QuorateHealthIndicator(QuorateClient client) {
    super(HealthProbe.FAILURE);
    this.client = client;
  }

  @Override
  protected void doHealthCheck(Health.Builder builder) {
    builder.withDetails(HealthProbe.check(client)).up();
  }
}
