package io.quorate.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Prometheus' own tool evaluates the alert rules; skipped where it is not installed. */
class AlertRulesIT {
  private static boolean isInstalled(String program) {
    return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }

  @Test
  void eachAlertFiresInItsTroubleAndNoneInAHealthyCluster() throws Exception {
    assumeTrue(isInstalled("promtool"), "promtool of the Debian package prometheus is missing");
    Process promtool = new ProcessBuilder(
            "promtool", "test", "rules", "src/test/prometheus/quorate-alerts-test.yml")
        .redirectErrorStream(true)
        .start();
    String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(promtool.waitFor()).as(output).isZero();
  }
}
