package io.quorate.soak.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SoakResultsTest {
  @Test
  void totalsAddCountersAndKeepTheLongestTime(@TempDir Path directory) {
    SoakResults results = new SoakResults(directory.resolve("results.jsonl"));
    results.append(1, Map.of("puts", 10, "longest_pause_ms", 2_000, "map_longest_hole_ms", 5));
    results.append(2, Map.of("puts", 20, "longest_pause_ms", 1_500, "map_longest_hole_ms", 7));

    assertThat(results.totals())
        .containsEntry("rounds", 2L)
        .containsEntry("puts", 30L)
        .containsEntry("longest_pause_ms", 2_000L)
        .containsEntry("map_longest_hole_ms", 7L);
  }
}
