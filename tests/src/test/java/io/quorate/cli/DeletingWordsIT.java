package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.typed.TypedView;
import io.quorate.embedded.EmbeddedCluster;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With any words, a command deletes what etcdctl deletes for them, or nothing. */
class DeletingWordsIT {
  private static final List<String> KEYS =
      List.of("-", "--", "--prefix", "--prev-kv", "-x", "a", "jobs/1", "jobs/2", "jobs0", "z");
  private static final List<String> WORDS = List.of(
      "",
      "",
      "-",
      "--",
      "--prefix",
      "--prev-kv",
      "--from-key",
      "--prefix=",
      "-x",
      "jobs/",
      "jobs/1",
      "jobs/2",
      "a",
      "z");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noWordWidensADeletion(boolean inTransaction) {
    Random random = new Random(142);
    int deleting = 0;
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      TypedView<String, String> keys = TypedView.strings(cluster.client());
      for (int i = 0; i < 400; i++) {
        List<String> words =
            random.ints(random.nextInt(4), 0, WORDS.size()).mapToObj(WORDS::get).toList();
        keys.putAll(KEYS.stream().collect(Collectors.toMap(key -> key, key -> "v")));
        Stream<String> command = inTransaction
            ? Stream.of(
                "--then",
                words.stream()
                    .map(word -> word.isEmpty() ? "\"\"" : word)
                    .collect(Collectors.joining(" ", "del ", "")))
            : words.stream();
        CommandRun run = CommandRun.of(Stream.concat(
                Stream.of(inTransaction ? "txn" : "del", "--pd=" + cluster.pdAddresses()), command)
            .toArray(String[]::new));

        Set<String> left = keys.getAll(KEYS).keySet();
        List<String> deleted = KEYS.stream().filter(key -> !left.contains(key)).toList();
        if (!deleted.isEmpty()) {
          deleting++;
          assertThat(deleted)
              .as("%s: %s", words, run)
              .isEqualTo(KEYS.stream().filter(ofEtcdctl(words)).toList())
              .isNotEqualTo(KEYS);
        }
      }
    }
    assertThat(deleting).isGreaterThan(20);
  }

  /** Models etcdctl's del (etcd etcdctl/ctlv3/command/del_command.go). */
  private static Predicate<String> ofEtcdctl(List<String> words) {
    int separator = words.contains("--") ? words.indexOf("--") : words.size();
    Map<Boolean, List<String>> parts = words.subList(0, separator).stream()
        .collect(Collectors.partitioningBy(word -> word.matches("-.+")));
    List<String> options = parts.getOrDefault(true, List.of());
    List<String> given = Stream.concat(
            parts.getOrDefault(false, List.of()).stream(), words.stream().skip(separator + 1L))
        .toList();
    boolean prefix = options.contains("--prefix");
    boolean from = options.contains("--from-key");
    if (given.isEmpty()
        || (prefix && from)
        || given.size() > (prefix || from ? 1 : 2)
        || !Set.of("--prefix", "--from-key", "--prev-kv").containsAll(options)) {
      return key -> false;
    }
    String first = given.getFirst();
    if (prefix || from) {
      return key -> prefix ? key.startsWith(first) : key.compareTo(first) >= 0;
    }
    return given.size() == 1 || given.get(1).isEmpty()
        ? first::equals
        : key -> key.compareTo(first) >= 0 && key.compareTo(given.get(1)) < 0;
  }
}
