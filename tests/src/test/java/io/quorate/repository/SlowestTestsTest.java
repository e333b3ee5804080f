package io.quorate.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlowestTestsTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  @TempDir
  Path root;

  @Test
  void listsTheTenSlowestOfThisBuildOverAllModules() throws Exception {
    for (int seconds = 1; seconds <= 11; seconds++) {
      report("a/target/surefire-reports", "Unit" + seconds, seconds, START);
    }
    report("b/target/failsafe-reports", "Cluster", 100.5, START.plusSeconds(1));
    report("b/target/failsafe-reports", "OfAnEarlierBuild", 900, START.minusSeconds(1));

    assertThat(SlowestTests.slowest(root, START))
        .hasSize(11)
        .startsWith("Slowest of 12 test classes:", "  100.5 s  Cluster", "   11.0 s  Unit11")
        .endsWith("    3.0 s  Unit3");
  }

  private void report(String directory, String name, double seconds, Instant written)
      throws IOException {
    Path file = Files.createDirectories(root.resolve(directory)).resolve("TEST-" + name + ".xml");
    Files.writeString(file, "<testsuite name='" + name + "' time='" + seconds + "'/>");
    Files.setLastModifiedTime(file, FileTime.from(written));
  }
}
