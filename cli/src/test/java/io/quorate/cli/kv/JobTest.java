package io.quorate.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobTest {
  private static final Duration NEVER = Duration.ofHours(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir
  private Path directory;

  /** The script may call {@code await FILE}. */
  private Process start(String script) throws IOException {
    return new ProcessBuilder(
            "sh", "-c", "await() { until [ -e $1 ]; do sleep 0.02; done; }; " + script)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(new File("/dev/null"))
        .start();
  }

  private int run(String script, Duration grace) throws IOException, InterruptedException {
    return new Job(start(script), grace).await(() -> exists("began"));
  }

  private boolean exists(String file) {
    return Files.exists(directory.resolve(file));
  }

  private void touch(String file) {
    try {
      Files.writeString(directory.resolve(file), "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Runs a script that starts a child, which creates the file "child". The script then waits until
   * the job has recorded that child, and ends with the given command.
   *
   * @param stopsAfterItsEnd whether this process is told to stop soon after the script has ended
   */
  private int runWithChild(String child, String end, Duration grace, boolean stopsAfterItsEnd)
      throws IOException, InterruptedException {
    Process shell = start(child + " await recorded; " + end);
    await().atMost(TIMEOUT).until(() -> exists("child"));
    AtomicInteger checks = new AtomicInteger();
    AtomicInteger checksAfterItsEnd = new AtomicInteger();
    return new Job(shell, grace).await(() -> {
      // The first search for processes is between the first two checks.
      if (checks.incrementAndGet() == 2) {
        touch("recorded");
      }
      return stopsAfterItsEnd && !shell.isAlive() && checksAfterItsEnd.incrementAndGet() > 3;
    });
  }

  @Test
  void aStoppedJobIsAwaitedWithItsChildren() throws Exception {
    Process shell = start(
        "(trap 'touch stopping; await proceed; touch ended; exit' TERM; touch began; await never); touch next");
    FutureTask<Integer> job =
        new FutureTask<>(() -> new Job(shell, NEVER).await(() -> exists("began")));
    new Thread(job).start();
    try {
      await().atMost(TIMEOUT).until(() -> exists("stopping") && !shell.isAlive());
      await().atMost(TIMEOUT).during(Duration.ofMillis(500)).until(() -> !job.isDone());
    } finally {
      touch("proceed");
    }
    job.get();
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
    assertThat(runWithChild(
            "sleep 600 & echo $! > service; touch child;",
            "exit " + status,
            Duration.ZERO,
            /* stopsAfterItsEnd= */ false))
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
    runWithChild(
        "(trap 'touch ended; exit' TERM; touch child; await never) &",
        "kill -TERM $$",
        NEVER,
        /* stopsAfterItsEnd= */ true);
    assertThat(directory.resolve("ended")).exists();
  }

  @Test
  void aJobThatEndsByItselfReturnsItsStatus() throws Exception {
    assertThat(run("exit 3", NEVER)).isEqualTo(3);
  }
}
