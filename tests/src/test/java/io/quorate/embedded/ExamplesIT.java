package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.junit.WithQuorate;
import io.quorate.testing.StartsProcesses;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds the projects of users against the jars of this build, tests them and runs them. */
@WithQuorate
@Timeout(900)
@StartsProcesses
class ExamplesIT {
  @Test
  void theProjectPassesItsTestsAndRuns(EmbeddedCluster cluster, @TempDir Path directory)
      throws Exception {
    assertThat(
            tryArtifacts(directory, "--built", "exec:java", "-Dexec.args=" + cluster.pdAddresses()))
        .contains(
            "Tests run: 5, Failures: 0, Errors: 0, Skipped: 0",
            "holds [example/orders/1050, ",
            "changed: PUT example/accounts/zoe=15",
            "report number 1");
  }

  @Test
  void theSdkWorksBesideJetcdAndInAFatJar(@TempDir Path directory) throws Exception {
    assertThat(tryArtifacts(directory, "--built-applications"))
        .contains("Tests run: 3, Failures: 0, Errors: 0");
  }

  /** Returns the output of the script, which must succeed. */
  private static String tryArtifacts(Path directory, String... arguments) throws Exception {
    Path log = directory.resolve("log");
    ProcessBuilder script = new ProcessBuilder("../build/try-artifacts")
        .redirectErrorStream(true)
        .redirectOutput(log.toFile());
    script.command().addAll(List.of(arguments));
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
    return output;
  }
}
