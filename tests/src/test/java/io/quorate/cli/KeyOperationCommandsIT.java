package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.typed.Subspace;
import io.quorate.client.typed.Tuple;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.junit.WithQuorate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the commands for numbers, appends, times to live and lists of keys. */
@WithQuorate(splitKeys = "m")
class KeyOperationCommandsIT {
  private final EmbeddedCluster cluster;

  KeyOperationCommandsIT(EmbeddedCluster cluster) {
    this.cluster = cluster;
  }

  private String quorate(int exitCode, String... arguments) {
    StringWriter out = new StringWriter();
    String[] line = Stream.concat(Stream.of(arguments), Stream.of("--pd", cluster.pdAddresses()))
        .toArray(String[]::new);
    assertThat(Quorate.execute(new PrintWriter(out, true), new PrintWriter(out, true), line))
        .as(out::toString)
        .isEqualTo(exitCode);
    return out.toString().strip();
  }

  @Test
  void eachOperationWorksAloneAndInATransaction() {
    assertThat(quorate(0, "add", "n", "-5")).isEqualTo("-5");
    assertThat(quorate(0, "max", "n", "7")).isEqualTo("7");
    assertThat(quorate(0, "min", "n", "6")).isEqualTo("6");
    String first = quorate(0, "append", "log/", "a", "--ttl", "1h");
    assertThat(quorate(0, "get", first, "--json")).contains("\"ttl_ms\":3600000");
    assertThat(quorate(4, "add", first, "1")).contains("no decimal number");
    quorate(0, "put-all", "a", "1", "z", "2");
    assertThat(quorate(1, "get-all", "z", "missing", "a")).isEqualTo("z\t2\na\t1");
    assertThat(quorate(
            0, "txn", "--then", "add z 1", "--then", "append log/ b", "--then", "put a 1 --ttl 2h"))
        .matches("conditions held, revision (\\d+)\n3\nlog/0+\\1\nput");
    assertThat(quorate(0, "get", "a", "--json")).contains("\"ttl_ms\":7200000");
    assertThat(quorate(2, "put", "a", "1", "--ttl", "0s")).contains("must be positive");
  }

  @Test
  void writesKeepADeadlineAndGetShowsIt() {
    quorate(0, "add", "rate", "1", "--ttl-if-new", "1h");
    quorate(0, "add", "rate", "1", "--ttl-if-new", "9h");
    quorate(0, "put", "rate", "7", "--keep-deadline");
    assertThat(Double.valueOf(quorate(0, "get", "rate", "--ttl"))).isBetween(3000.0, 3600.0);
    assertThat(quorate(2, "put", "rate", "7", "--keep-deadline", "--ttl", "1s"))
        .contains("cannot be used with");
    quorate(0, "put", "rate", "7");
    assertThat(quorate(0, "get", "rate", "--ttl")).isEqualTo("none");
  }

  @Test
  void tuplesAreAcceptedAndShown() {
    quorate(0, "put", "--tuple", "(\"app\", 7)", "seven");
    cluster.client().blocking().put(Tuple.of("app\0other").pack(), Bytes.EMPTY);
    assertThat(cluster.client().blocking().get(Subspace.of("app").pack(7))).isPresent();
    assertThat(quorate(0, "range", "--tuple", "--prefix", "(\"app\")"))
        .contains("(\"app\", 7)\tseven")
        .doesNotContain("other");
    assertThat(quorate(2, "get", "--tuple", "(app)")).contains("needs double quotes");
    quorate(0, "role", "add", "web");
    quorate(0, "role", "grant-permission", "web", "read", "--tuple", "--prefix", "(\"app\")");
    KeyRange subspace = Subspace.of("app").range();
    assertThat(quorate(0, "role", "get", "web", "--hex"))
        .isEqualTo("READ " + subspace.start().toHex() + " to " + subspace.end().toHex());
  }
}
