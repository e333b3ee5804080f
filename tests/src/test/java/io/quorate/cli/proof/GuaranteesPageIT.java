package io.quorate.cli.proof;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Quorate;
import io.quorate.embedded.EmbeddedCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the examples of docs/guarantees.md, and compares their output with the page. A cluster may
 * skip revisions, so only their order and their equality must be those of the page.
 */
class GuaranteesPageIT {
  private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");
  private static final Pattern REQUESTED = Pattern.compile("(?<=--rev )\\d+");

  /** The revision of a write, in its response or in an event. */
  private static final Pattern WRITTEN =
      Pattern.compile("(?<=OK, revision |conditions held, revision |PUT\t|DELETE\t)\\d+");

  /** The revision of the cluster, in a response that has written nothing. */
  private static final Pattern CURRENT =
      Pattern.compile("(?<=did not hold, revision |compacted revision )\\d+");

  /** The actual revision for each revision of a write on the page. */
  private final NavigableMap<Long, Long> revisions = new TreeMap<>(Map.of(0L, 0L));

  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void everyExamplePrintsWhatThePageShows(@TempDir Path directory) throws IOException {
    List<ManualPage.Example> examples = ManualPage.examples("guarantees.md");
    assertThat(examples).hasSizeGreaterThan(10);
    try (EmbeddedCluster cluster =
        EmbeddedCluster.builder().stores(3).splitKeys("m").dataDir(directory).start()) {
      for (ManualPage.Example example : examples) {
        compare(example, run(example.arguments(), cluster));
      }
    }
  }

  private String run(String arguments, EmbeddedCluster cluster) {
    String line = REQUESTED
        .matcher(arguments)
        .replaceAll(shown -> String.valueOf(actual(Long.parseLong(shown.group()))));
    Stream<String> words = WORD.matcher(line)
        .results()
        .map(word -> word.group(1) == null ? word.group() : word.group(1));
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    Quorate.execute(
        out,
        out,
        Stream.concat(words, Stream.of("--pd", cluster.pdAddresses(), "--timeout", "1m"))
            .toArray(String[]::new));
    return text.toString();
  }

  /** Keeps the distance of a revision from the last write before it. */
  private long actual(long shown) {
    Map.Entry<Long, Long> write = requireNonNull(revisions.floorEntry(shown));
    return write.getValue() + shown - write.getKey();
  }

  private void compare(ManualPage.Example example, String output) {
    String description = example.arguments() + " printed " + output;
    assertThat(withoutRevisions(output))
        .as(description)
        .isEqualTo(withoutRevisions(example.output()));
    List<Long> shown = numbers(WRITTEN, example.output());
    List<Long> printed = numbers(WRITTEN, output);
    for (int i = 0; i < shown.size(); i++) {
      if (shown.get(i) > revisions.lastKey()) {
        assertThat(printed.get(i)).as(description).isGreaterThan(actual(revisions.lastKey()));
        revisions.put(shown.get(i), printed.get(i));
      } else {
        assertThat(printed.get(i)).as(description).isEqualTo(revisions.get(shown.get(i)));
      }
    }
    for (long current : numbers(CURRENT, output)) {
      assertThat(current).as(description).isGreaterThanOrEqualTo(actual(revisions.lastKey()));
    }
  }

  private static String withoutRevisions(String text) {
    return CURRENT.matcher(WRITTEN.matcher(text).replaceAll("R")).replaceAll("R");
  }

  private static List<Long> numbers(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .map(found -> Long.valueOf(found.group()))
        .toList();
  }
}
