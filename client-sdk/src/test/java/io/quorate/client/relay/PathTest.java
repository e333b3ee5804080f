package io.quorate.client.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PathTest {
  private static final Optional<String> RELAY = Optional.of("relay:1");
  private static final Optional<String> NONE = Optional.empty();
  private static final Path RELAYED = Path.DIRECT.after(RELAY, false);

  @Test
  void aRelayIsUsedOnlyIfItWorksAndTheLinkDoesNot() {
    assertThat(RELAYED.relay()).isEqualTo(RELAY);
    assertThat(Path.DIRECT.after(RELAY, true)).isEqualTo(Path.DIRECT);
    assertThat(Path.DIRECT.after(NONE, false).relay()).isEmpty();
  }

  @Test
  void aLinkThatFlapsIsNotUsed() {
    Path twiceGood = RELAYED.after(RELAY, true).after(RELAY, true);
    assertThat(twiceGood.after(RELAY, false).after(RELAY, true).relay()).isEqualTo(RELAY);
    assertThat(twiceGood.after(RELAY, true)).isEqualTo(Path.DIRECT);
  }

  @Test
  void aLinkIsUsedAtOnceWhenTheRelayFails() {
    assertThat(RELAYED.after(NONE, true)).isEqualTo(Path.DIRECT);
  }

  @Test
  void anAddressWithoutAnyPathIsProbedLessOften() {
    Path path = RELAYED.after(NONE, false);
    assertThat(path.isUnreachable()).isFalse();
    for (int round = 0; round < 100; round++) {
      path = path.after(NONE, false);
      assertThat(path.isUnreachable()).isTrue();
    }
    assertThat(path.pause()).isEqualTo(Duration.ofSeconds(4));
    assertThat(path.after(RELAY, false)).isEqualTo(RELAYED);
  }
}
