package io.quorate.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.transport.SilenceRule.Action;
import io.quorate.model.KeepAlive;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SilenceRuleTest {
  private static SilenceRule rule(Duration probeAfter, Duration responseTimeout) {
    return SilenceRule.of(probeAfter, responseTimeout);
  }

  @Test
  void probesOnceBeforeItCloses() {
    SilenceRule rule = rule(Duration.ofSeconds(2), Duration.ofSeconds(4));
    List<Action> actions = IntStream.rangeClosed(0, 12).mapToObj(rule::at).toList();
    assertThat(rule.tick()).hasMillis(500);
    assertThat(actions).filteredOn(Action.PROBE::equals).hasSize(1);
    assertThat(actions.indexOf(Action.PROBE)).isEqualTo(4);
    assertThat(actions.indexOf(Action.CLOSE)).isEqualTo(12);
  }

  @Test
  void closesWithinTenSecondsByDefault() {
    KeepAlive limits = KeepAlive.defaults();
    SilenceRule rule = rule(limits.interval(), limits.timeout());
    // The last byte may arrive directly after a tick. The next tick then does not count as silent.
    Duration latest = rule.tick().multipliedBy(rule.closeTicks() + 1L);
    assertThat(latest).isLessThan(Duration.ofSeconds(8));
  }

  @Test
  void toleratesPausesShorterThanTheResponseTimeout() {
    for (int interval = 1000; interval <= 60_000; interval += 777) {
      for (int timeout = 500; timeout <= 60_000; timeout += 1234) {
        SilenceRule rule = rule(Duration.ofMillis(interval), Duration.ofMillis(timeout));
        long afterProbe = rule.tick().toMillis() * (rule.closeTicks() - rule.probeTicks());
        assertThat(afterProbe).isGreaterThanOrEqualTo(timeout);
        assertThat(rule.tick().toMillis() * rule.probeTicks()).isGreaterThanOrEqualTo(interval);
        assertThat(rule.at(rule.probeTicks())).isEqualTo(Action.PROBE);
        assertThat(rule.at(rule.closeTicks() - 1)).isNotEqualTo(Action.CLOSE);
      }
    }
  }
}
