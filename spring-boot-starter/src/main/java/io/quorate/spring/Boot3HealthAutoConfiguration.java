package io.quorate.spring;

import io.quorate.client.QuorateClient;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.context.annotation.Bean;

/**
 * Same as {@link QuorateHealthAutoConfiguration} for Spring Boot 3, whose health classes are in
 * other packages.
 */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnMissingClass("org.springframework.boot.health.contributor.HealthIndicator")
@ConditionalOnBean(QuorateClient.class)
class Boot3HealthAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean(name = "quorateHealthIndicator")
  @ConditionalOnEnabledHealthIndicator("quorate")
  HealthIndicator quorateHealthIndicator(QuorateClient client) {
    return new AbstractHealthIndicator(HealthProbe.FAILURE) {
      @Override
      protected void doHealthCheck(Health.Builder builder) {
        builder.withDetails(HealthProbe.check(client)).up();
      }
    };
  }
}
