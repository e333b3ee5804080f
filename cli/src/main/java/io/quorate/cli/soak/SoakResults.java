package io.quorate.cli.soak;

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

/**
 * Result file of a soak test, with one line of JSON per round. Blocks on disk I/O.
 *
 * @param file may not exist yet
 */
record SoakResults(Path file) {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  /** Appends a round with the current time. */
  void append(Map<String, ?> round) {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("at", Instant.now().toString());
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

  /** Returns all rounds, oldest first. */
  List<JsonNode> rounds() {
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
