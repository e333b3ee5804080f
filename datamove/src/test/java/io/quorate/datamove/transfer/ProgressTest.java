package io.quorate.datamove.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProgressTest {
  @Test
  void theTimeLeftFollowsFromTheRate() {
    assertThat(Progress.text(1_000, 4_100, Duration.ofSeconds(5)))
        .isEqualTo("1000 of 4100 keys, 200 keys/s, 16 s left");
    assertThat(Progress.text(0, 4_100, Duration.ZERO)).isEqualTo("0 of 4100 keys, 0 keys/s");
    assertThat(Progress.text(1_000, 0, Duration.ofSeconds(5))).isEqualTo("1000 keys, 200 keys/s");
  }
}
