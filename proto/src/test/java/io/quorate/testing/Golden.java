package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Compares stored formats with the bytes that earlier builds wrote. A module keeps these in
 * {@code src/test/resources/golden/level-N.txt}: one sample per line, under the feature level that
 * introduced it. Lines are added and never changed.
 */
public final class Golden {
  private static final Path DIRECTORY = Path.of("src/test/resources/golden");

  private Golden() {}

  /** Returns one test for each sample, and one that no line of the files is without a sample. */
  public static Stream<DynamicTest> tests(List<GoldenSample> samples) throws IOException {
    Map<String, String> stored = new TreeMap<>();
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      for (Path file : files.toList()) {
        for (String line : Files.readAllLines(file)) {
          if (!line.startsWith("#")) {
            int space = line.indexOf(' ');
            assertThat(stored.put(line.substring(0, space), line.substring(space + 1)))
                .as(line)
                .isNull();
          }
        }
      }
    }
    return Stream.concat(
        samples.stream()
            .map(sample -> DynamicTest.dynamicTest(sample.name(), () -> check(sample, stored))),
        Stream.of(DynamicTest.dynamicTest(
            "every line has a sample",
            () ->
                assertThat(samples).extracting(GoldenSample::name).containsAll(stored.keySet()))));
  }

  private static void check(GoldenSample sample, Map<String, String> stored) {
    assertThat(stored.containsKey(sample.name()))
        .as("for a new format add this line to %s:%n%s", DIRECTORY, sample.line())
        .isTrue();
    String hex = stored.getOrDefault(sample.name(), "");
    sample
        .reader()
        .ifPresent(reader -> assertThat(reader.apply(HexFormat.of().parseHex(hex)))
            .as(sample.name())
            .isEqualTo(sample.value()));
    assertThat(sample.line()).isEqualTo(sample.name() + " " + hex);
  }
}
