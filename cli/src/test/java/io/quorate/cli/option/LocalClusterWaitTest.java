package io.quorate.cli.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.exit.CommandFailedException;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalClusterWaitTest {
  private final List<String> notices = new ArrayList<>();
  private int attempts;

  private String findAtThirdAttempt() {
    if (++attempts < 3) {
      throw new CommandFailedException(new Failure("no cluster", ExitCode.UNAVAILABLE));
    }
    return "found";
  }

  @Test
  void aClusterThatStartsInTimeIsFound() {
    assertThat(
            LocalClusterWait.address(this::findAtThirdAttempt, Duration.ofHours(1), notices::add))
        .isEqualTo("found");
    assertThat(notices).singleElement().asString().contains("quorate dev");
  }

  @Test
  void theWaitEndsWithTheTimeout() {
    assertThatThrownBy(
            () -> LocalClusterWait.address(this::findAtThirdAttempt, Duration.ZERO, notices::add))
        .isInstanceOf(CommandFailedException.class);
  }
}
