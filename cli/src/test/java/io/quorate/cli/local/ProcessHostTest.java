package io.quorate.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ProcessHostTest {
  private static final int TIMES = 500;
  private static final long MEMORY = 1L << 30;

  @TempDir
  Path directory;

  @Test
  @EnabledOnOs(OS.LINUX)
  void launcherCountsAsRunningAcrossExec() throws IOException {
    Path launcher = Files.writeString(
        directory.resolve("launcher"),
        "if (($2)); then exec bash \"$0\" \"$1\" $(($2 - 1)); fi\ntouch turned\nexec tail -f \"$0\" \"$1\"\n");
    ProcessHost process = new ProcessHost(directory, "store-1");
    ProcessHandle handle = process.start(
        List.of(
            "bash", launcher.toString(), process.configFile().toString(), Integer.toString(TIMES)),
        MEMORY);
    try {
      while (!Files.exists(directory.resolve("turned"))) {
        assertThat(process.running()).isPresent();
      }
    } finally {
      handle.destroyForcibly();
    }
  }

  @Test
  void laterOwnerOfAPidIsAnotherProcess() throws IOException {
    ProcessHost process = new ProcessHost(directory, "store-1");
    Files.writeString(process.pidFile(), ProcessHandle.current().pid() + "\n");
    assertThat(process.running()).isEmpty();
    assertThat(process.stop(Duration.ofSeconds(1))).isFalse();
  }
}
