package io.quorate.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobTest {
  private static final Duration NEVER = Duration.ofHours(1);

  @TempDir
  private Path directory;

  private int run(String script, Duration grace) throws IOException, InterruptedException {
    Process shell = new ProcessBuilder("sh", "-c", script)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(new File("/dev/null"))
        .start();
    return new Job(shell, grace).await(() -> Files.exists(directory.resolve("began")));
  }

  @Test
  void aStoppedJobIsAwaitedWithItsChildren() throws Exception {
    run(
        "(trap 'sleep 0.5; touch ended; exit' TERM; touch began; while :; do sleep 0.1; done); touch next",
        NEVER);
    assertThat(directory.resolve("ended")).exists();
    assertThat(directory.resolve("next")).doesNotExist();
  }

  @Test
  void aJobThatIgnoresTheSignalIsKilled() throws Exception {
    assertThat(run("trap '' TERM; touch began; sleep 600", Duration.ZERO)).isEqualTo(137);
  }

  private ProcessHandle service() throws IOException {
    long pid = Long.parseLong(Files.readString(directory.resolve("service")).strip());
    return ProcessHandle.of(pid).orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 130, 137, 255})
  void aJobThatEndsByItselfLeavesItsServicesRunning(int status) throws Exception {
    assertThat(run("sleep 600 & echo $! > service; sleep 0.5; exit " + status, Duration.ZERO))
        .isEqualTo(status);
    ProcessHandle service = service();
    try {
      // A killed process that awaits its parent has no command.
      assertThat(service.info().command()).isPresent();
    } finally {
      service.destroyForcibly();
    }
  }

  @Test
  void aSignalThatEndsTheCommandFirstStillEndsItsChildren() throws Exception {
    Process shell = new ProcessBuilder(
            "sh",
            "-c",
            "(trap 'touch ended; exit' TERM; while :; do sleep 0.1; done) & sleep 1; kill -TERM $$")
        .directory(directory.toFile())
        .redirectError(new File("/dev/null"))
        .start();
    AtomicInteger checksAfterItsEnd = new AtomicInteger();
    new Job(shell, NEVER).await(() -> !shell.isAlive() && checksAfterItsEnd.incrementAndGet() > 3);
    assertThat(directory.resolve("ended")).exists();
  }

  @Test
  void aJobThatEndsByItselfReturnsItsStatus() throws Exception {
    assertThat(run("exit 3", NEVER)).isEqualTo(3);
  }
}
