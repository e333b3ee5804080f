package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Quorate;
import io.quorate.soak.member.Machines;
import io.quorate.testing.FreeBase;
import io.quorate.testing.SeedBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** One round of {@code quorate soak --servers --operator}, on real processes. */
@StartsProcesses
class OperatorSoakIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @AfterEach
  void stopWhatAFailureHasLeft() throws IOException {
    try (DirectoryStream<Path> pids = Files.newDirectoryStream(directory, "*.pid")) {
      for (Path file : pids) {
        long pid = Long.parseLong(Files.readString(file).strip());
        ProcessHandle.current().children().filter(child -> child.pid() == pid).forEach(child -> {
          child.destroyForcibly();
          child.onExit().join();
        });
      }
    }
  }

  /**
   * The limit of pauses is for a quiet machine. Here it only has to tell a lost majority from a
   * slow test.
   */
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void operatorTakesEveryStepWithoutALostWrite() {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    String line = "soak --servers --operator --rounds=1 --mistakes=1 --seed=" + SeedBase.plus(1)
        + " --regions=3 --down=1s --recovery=2m --max-pause=30s --base-port="
        + FreeBase.port(10 * Machines.ADDRESSES) + " --dir=" + directory;

    assertThat(Quorate.execute(out, out, line.split(" ", -1))).as("%s", text).isZero();
    assertThat(text.toString()).contains("add=1", "move=1", "remove=1", "replace=1", "restart=1");
  }
}
