package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ClientConfigTest {
  @Test
  void builderHasEverySetting() {
    assertThat(Arrays.stream(ClientConfig.Builder.class.getMethods()).map(Method::getName))
        .containsAll(Arrays.stream(ClientConfig.class.getRecordComponents())
            .map(RecordComponent::getName)
            .toList());
  }

  @Test
  void builderOfAConfigKeepsItsSettings() {
    ClientConfig config = ClientConfig.builder("127.0.0.1:2381")
        .clusterId(7)
        .credentials(Credentials.user("alice", "secret"))
        .requestTimeout(Duration.ofSeconds(30))
        .pageKeys(5)
        .nearStore(3)
        .retriesWrites(false)
        .metrics(new SimpleMeterRegistry())
        .build();

    assertThat(config.user()).isEqualTo("alice");
    assertThat(config.requestTimeout()).isEqualTo(Duration.ofSeconds(30));
    assertThat(config.toBuilder().build()).isEqualTo(config);
    assertThat(config.withPageKeys(6)).isNotEqualTo(config);
  }

  @Test
  void negativeTimeoutIsRefused() {
    ClientConfig.Builder builder =
        ClientConfig.builder("127.0.0.1:2381").attemptTimeout(Duration.ofSeconds(-1));

    assertThatThrownBy(builder::build).hasMessage("timeouts must be above zero");
  }
}
