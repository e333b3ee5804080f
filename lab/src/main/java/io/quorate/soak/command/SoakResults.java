package io.quorate.soak.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Result file of a soak test, with one line of JSON per round. Blocks on disk I/O.
 *
 * @param file may not exist yet
 */
record SoakResults(Path file) {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  /** Appends a round with its seed and the current time. */
  void append(long seed, Map<String, ?> round) {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("at", Instant.now().toString());
    line.put("seed", seed);
    line.putAll(round);
    try {
      Files.writeString(
          file,
          MAPPER.writeValueAsString(line) + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the totals over all rounds: their counters, violations, faults by kind, and the longest
   * outage of each kind. Counters of the longest or latest time, and the number of regions, have
   * their maximum.
   */
  Map<String, Long> totals() {
    Map<String, Long> totals = new TreeMap<>();
    for (JsonNode round : rounds()) {
      totals.merge("rounds", 1L, Long::sum);
      totals.merge("violations", (long) round.path("violations").size(), Long::sum);
      round.properties().stream()
          .filter(field -> field.getValue().isNumber() && !field.getKey().equals("seed"))
          .forEach(field -> totals.merge(
              field.getKey(),
              field.getValue().asLong(),
              field.getKey().matches("latest_.*|.*longest.*|regions") ? Math::max : Long::sum));
      for (JsonNode fault : round.path("faults")) {
        String name = fault.path("fault").asText();
        totals.merge(name, 1L, Long::sum);
        totals.merge(name + " longest silence ms", fault.path("silence_ms").asLong(), Math::max);
      }
    }
    return totals;
  }

  private List<JsonNode> rounds() {
    List<JsonNode> rounds = new ArrayList<>();
    try {
      for (String line : Files.readAllLines(file)) {
        rounds.add(MAPPER.readTree(line));
      }
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(file + " is not a soak result file", e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return rounds;
  }
}
