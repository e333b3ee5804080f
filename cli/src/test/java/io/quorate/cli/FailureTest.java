package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.client.RefusedException;
import io.quorate.proto.RefusalCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

class FailureTest {
  @Test
  void noCodeAfterAWriteMeansThatNothingWasWritten() {
    for (int code = ExitCode.NO; code <= ExitCode.FAILED; code++) {
      Failure failure = new Failure("cause", code).afterWrites("resume").afterWrites("resume");
      assertThat(failure.message()).isEqualTo("cause; resume");
      assertThat(failure.exitCode()).isEqualTo(code == 5 || code >= 7 ? code : ExitCode.PARTIAL);
    }
  }

  @Test
  void aRefusalOfAServerLosesTheNameThatTheCommandPrints() {
    RefusedException refused =
        new RefusedException(RefusalCode.INVALID_ARGUMENT, "quorate: reason");
    assertThat(Failure.of(refused).message()).isEqualTo("reason");
  }

  @Test
  void onlyAFailedStartHasItsCode() {
    UncheckedIOException file = new UncheckedIOException(new IOException("disk"));
    assertThat(Failure.ofStart(file).exitCode()).isEqualTo(ExitCode.NOT_STARTED);
    assertThat(Failure.of(file).exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(Failure.ofStart(new IllegalStateException()).exitCode()).isEqualTo(ExitCode.FAILED);
  }
}
