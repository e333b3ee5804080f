package io.quorate.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks which failures are treated as a full disk. */
class FullDiskTest {
  @Test
  void onlyLackOfSpaceIsWaitedOut() {
    assertThat(FullDisk.isCause("While appending to file: x.log: No space left on device"))
        .isTrue();
    assertThat(FullDisk.isCause("While fsync: Input/output error")).isFalse();
    assertThat(FullDisk.isCause(new IllegalStateException(
            "cannot open", new IOException("/data/x: No space left on device"))))
        .isTrue();
    assertThat(FullDisk.isCause(new IllegalStateException("cannot open"))).isFalse();
  }
}
