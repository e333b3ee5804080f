package io.quorate.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Checks that a rehearsal succeeds. The launcher ignores failed rehearsals. */
class RehearsalIT {
  @Test
  void everyKindOfRequestGetsAResponse() {
    assertThat(new CommandLine(new RehearsalCommand()).execute("--seconds", "2"))
        .isZero();
  }
}
