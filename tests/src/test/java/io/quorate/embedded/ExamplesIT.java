package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.junit.WithQuorate;
import io.quorate.testing.StartsProcesses;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds the project in {@code examples} against the jars of this build, tests it and runs it. */
@WithQuorate
@Timeout(900)
@StartsProcesses
class ExamplesIT {
  @Test
  void theProjectPassesItsTestsAndRuns(EmbeddedCluster cluster, @TempDir Path directory)
      throws Exception {
    Path log = directory.resolve("log");
    ProcessBuilder script = new ProcessBuilder(
            "../build/try-artifacts",
            "--built",
            "exec:java",
            "-Dexec.args=" + cluster.pdAddresses())
        .redirectErrorStream(true)
        .redirectOutput(log.toFile());
    Map<String, String> environment = script.environment();
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    // Maven sets these two, so the project is built by the same Maven and with the same libraries.
    Optional.ofNullable(System.getProperty("localRepository"))
        .ifPresent(repository -> environment.put("MAVEN_REPOSITORY", repository));
    Optional.ofNullable(System.getProperty("maven.home"))
        .ifPresent(maven ->
            environment.put("PATH", maven + "/bin" + File.pathSeparator + System.getenv("PATH")));
    Process process = script.start();
    int exitCode;
    try {
      exitCode = process.waitFor();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroy();
    }

    String output = Files.readString(log);
    assertThat(exitCode).as(output).isZero();
    assertThat(output)
        .contains(
            "Tests run: 4, Failures: 0, Errors: 0, Skipped: 0",
            "holds [example/orders/1050, ",
            "changed: PUT example/accounts/zoe=15",
            "report number 1");
  }
}
